using System.Collections.Immutable;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Placement;

/// <summary>
/// All members of a ring in the order in which they hold one partition.
/// The first n of each region are primaries, the others fallbacks.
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
/// <para>Each region is ordered by itself, so a region that joins or leaves moves nothing in the others.</para>
/// </remarks>
public sealed class PreferenceList
{
    private PreferenceList(ImmutableArray<ImmutableArray<NodeName>> regions) =>
        (Regions, Members) = (regions, regions is [var only] ? only : [.. regions.SelectMany(region => region)]);

    /// <summary>The members of each region, best first. The regions are sorted by name.</summary>
    public ImmutableArray<ImmutableArray<NodeName>> Regions { get; }

    /// <summary>Every member of the ring once, region by region.</summary>
    public ImmutableArray<NodeName> Members { get; }

    /// <summary>The members that should hold the partition: <paramref name="n"/> of each region, or all of a smaller one.</summary>
    /// <param name="n">The n_val of the bucket type, at least 1.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="n"/> is below 1: a programming error.</exception>
    public ReadOnlySpan<NodeName> Primaries(int n)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(n, 1);
        return Regions.Length > 1 ? PrimariesOfRegions(n) : Members.AsSpan()[..Math.Min(n, Members.Length)];
    }

    /// <summary>True if <paramref name="node"/> is one of the <see cref="Primaries"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="n"/> is below 1: a programming error.</exception>
    public bool IsPrimary(NodeName node, int n) => Primaries(n).Contains(node);

    /// <summary>The <see cref="Regions"/> in the order in which they serve a node: its own first.</summary>
    public IEnumerable<ImmutableArray<NodeName>> RegionsFor(NodeName node) => Regions.OrderBy(region => !region.Contains(node));

    /// <summary>Computes the list. O(m log m) in the number of members.</summary>
    /// <param name="members">The members sorted by name, without duplicates.</param>
    /// <param name="partition">The partition.</param>
    internal static PreferenceList Of(ImmutableArray<RingMember> members, int partition)
    {
        var bids = new Rendezvous.Bid[members.Length];
        for (var place = 0; place < bids.Length; place++) bids[place] = BidOf(members, place, partition);

        Array.Sort(bids, Rendezvous.Compare);
        var regions = bids.Select(bid => members[bid.Place]).GroupBy(member => member.Region, StringComparer.Ordinal);
        return new PreferenceList([.. regions.OrderBy(region => region.Key, StringComparer.Ordinal).Select(SpreadOverZones)]);
    }

    /// <summary>True if the bids show that a member is no primary. For most members, a few bids are enough. False proves nothing.</summary>
    /// <remarks>It ranks below n others if n members of its zone bid better, or members of n different zones do.</remarks>
    internal static bool IsOutbid(ImmutableArray<RingMember> members, int place, int partition, int n)
    {
        var member = members[place];
        var bid = BidOf(members, place, partition);
        var betterInZone = 0;
        var betterZones = new HashSet<string>(StringComparer.Ordinal);
        for (var other = 0; other < members.Length; other++)
        {
            if (members[other].Region != member.Region || Rendezvous.Compare(BidOf(members, other, partition), bid) >= 0) continue;
            if (members[other].Zone == member.Zone) betterInZone++;
            betterZones.Add(members[other].Zone);
            if (betterInZone >= n || betterZones.Count >= n) return true;
        }

        return false;
    }

    private static Rendezvous.Bid BidOf(ImmutableArray<RingMember> members, int place, int partition) =>
        new(Rendezvous.Cost(Rendezvous.Draw(members[place].Name, partition)), members[place].Weight, place);

    // Taking the best member of each unused zone, and starting over when all zones are used, is the same as ordering by rank within the zone, then by bid.
    private static ImmutableArray<NodeName> SpreadOverZones(IEnumerable<RingMember> region)
    {
        RingMember[] bestFirst = [.. region];
        var taken = new Dictionary<string, int>(StringComparer.Ordinal);
        var round = new int[bestFirst.Length];
        for (var index = 0; index < round.Length; index++)
        {
            var zone = bestFirst[index].Zone;
            round[index] = taken.GetValueOrDefault(zone);
            taken[zone] = round[index] + 1;
        }

        // OrderBy is stable, so within a round the better bid stays first.
        return [.. Enumerable.Range(0, round.Length).OrderBy(index => round[index]).Select(index => bestFirst[index].Name)];
    }

    private NodeName[] PrimariesOfRegions(int n) => [.. Regions.SelectMany(region => region.Take(n))];
}
