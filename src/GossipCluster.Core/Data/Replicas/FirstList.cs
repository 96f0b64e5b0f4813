using System.Collections.Immutable;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The first voters of a partition for another n_val (docs/design.md#0057).</summary>
/// <param name="N">The n_val.</param>
/// <param name="Id">The <see cref="VoterList.Id"/> of their list.</param>
/// <param name="Voters">Empty if the n_val may have had votes before. All members then choose its first list.</param>
internal sealed record FirstList(int N, long Id, ImmutableArray<Voter> Voters)
{
    public static readonly Form<int> NForm = Number(1, byte.MaxValue, "an n_val");

    public static readonly Form<FirstList> Form = Fields(
        NForm, Long, ArrayOf(Voter.Form), (n, id, voters) => new FirstList(n, id, voters), first => (first.N, first.Id, first.Voters));

    public bool IsLeftToMembers => Voters.IsEmpty;

    public static FirstList LeftToMembers(int n) => new(n, Id: 0, []);

    public VoterList ToList() => new(Number: 1, Id, Voters);
}
