using System.Collections.Immutable;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Paxos;

/// <summary>The first voters of a partition for another n_val (docs/deciding.md#the-first-configuration).</summary>
/// <param name="N">The n_val.</param>
/// <param name="Id">Their <see cref="Configuration.Id"/>.</param>
/// <param name="Voters">Empty if the n_val may have had votes before. All members then choose its first configuration.</param>
internal sealed record FirstConfiguration(int N, long Id, ImmutableArray<Voter> Voters)
{
    public static readonly Form<int> NForm = Number(1, byte.MaxValue, "an n_val");

    public static readonly Form<FirstConfiguration> Form = Fields(
        NForm, Long, ArrayOf(Voter.Form),
        (n, id, voters) => new FirstConfiguration(n, id, voters), first => (first.N, first.Id, first.Voters));

    public bool IsLeftToMembers => Voters.IsEmpty;

    public static FirstConfiguration LeftToMembers(int n) => new(n, Id: 0, []);

    public Configuration ToConfiguration() => new(Number: 1, Id, Voters);
}
