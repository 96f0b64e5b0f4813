using System.Collections.Immutable;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Placement;

/// <summary>
/// All members of a ring in the order in which they hold one partition. The first n are the primaries of the partition, the others are its fallbacks.
/// </summary>
/// <remarks>
/// <para>
/// Members are ordered by weighted rendezvous hashing (<see cref="Rendezvous"/>) and then spread over zones: first the best member of each zone, then
/// the second of each zone, and so on. The first n members are therefore in as many zones as possible, for any n. Bucket types with different n can
/// share one list, because n only decides where the primaries end.
/// </para>
/// <para>
/// The cost: if zones have different total weights, the members of a small zone hold more than their weight, because zones take precedence over
/// weights. When a node joins a ring of one zone, it is inserted into the list and nothing else changes. With several zones, members of the new
/// node's own zone that rank below it also move back by one round. All other members keep their order.
/// </para>
/// </remarks>
public sealed class PreferenceList
{
    private PreferenceList(ImmutableArray<NodeName> members) => Members = members;

    /// <summary>Every member of the ring once, best first.</summary>
    public ImmutableArray<NodeName> Members { get; }

    /// <summary>
    /// The members that should hold the partition; fewer than <paramref name="n"/> only if the ring is smaller. Allocates nothing.
    /// </summary>
    /// <param name="n">The n_val of the bucket type, at least 1.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="n"/> is below 1: a programming error.</exception>
    public ReadOnlySpan<NodeName> Primaries(int n) => Members.AsSpan()[..PrimaryCount(n)];

    /// <summary>True if <paramref name="node"/> is one of the first <paramref name="n"/>. O(n).</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="n"/> is below 1: a programming error.</exception>
    public bool IsPrimary(NodeName node, int n) => Primaries(n).Contains(node);

    /// <summary>Computes the list. O(m log m) in the number of members.</summary>
    /// <param name="members">The members sorted by name, without duplicates.</param>
    /// <param name="partition">The partition.</param>
    internal static PreferenceList Of(ImmutableArray<RingMember> members, int partition)
    {
        var bids = new Rendezvous.Bid[members.Length];
        for (var place = 0; place < bids.Length; place++)
        {
            var member = members[place];
            bids[place] = new Rendezvous.Bid(Rendezvous.Cost(Rendezvous.Draw(member.Name, partition)), member.Weight, place);
        }

        Array.Sort(bids, Rendezvous.Compare);
        return new PreferenceList([.. SpreadOverZones([.. bids.Select(bid => members[bid.Place])])]);
    }

    // Taking the best member of each unused zone, and starting over when all zones are used, is the same as ordering by rank within the zone, then by bid.
    private static IEnumerable<NodeName> SpreadOverZones(ImmutableArray<RingMember> bestFirst)
    {
        var taken = new Dictionary<string, int>(StringComparer.Ordinal);
        var round = new int[bestFirst.Length];
        for (var index = 0; index < round.Length; index++)
        {
            var zone = bestFirst[index].Zone;
            round[index] = taken.GetValueOrDefault(zone);
            taken[zone] = round[index] + 1;
        }

        // OrderBy is stable, so within a round the better bid stays first.
        return Enumerable.Range(0, round.Length).OrderBy(index => round[index]).Select(index => bestFirst[index].Name);
    }

    private int PrimaryCount(int n)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(n, 1);
        return Math.Min(n, Members.Length);
    }
}
