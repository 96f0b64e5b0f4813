using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Indexes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Queries;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>Checks that a page shows what reads would show. Create it when the query begins.</summary>
/// <remarks>
/// Of the keys that the query has read, the page must have exactly those that match. It must have read every key that the oracle puts
/// on the page for each possible read quorum, unless a copy of that key has changed during the query.
/// </remarks>
internal sealed class PageCheck(Simulation world, SimNode at, Search search, Query query, IReadOnlyList<Key> keys)
{
    private readonly DotSet[][] _clocks = ClocksOf(world);
    private readonly Dictionary<Key, int> _writeCounts =
        keys.ToDictionary(key => key, key => world.Oracles[world.PartitionOf(key)].WritesOf(key).Count);

    private readonly Ring _ring = at.Ring;
    private readonly IComparer<byte[]> _order = search.IsDescending ? IndexPosition.Descending : IndexPosition.Ascending;
    private byte[]? _end;

    public void Run(ClientQuery client, QueryReply.Page page)
    {
        _end = page.Next is { } next ? QueryCursor.Resume(query, next)!.After : null;
        Check.That(_end is null || IsOnPage(_end), $"the cursor of {search} does not move on");
        Check.That(page.Matches.Count <= query.Limit, $"a page of {search} is too long");

        var expected = client.Read.Where(read => IsOnPage(search.PositionOf(read.Key, read.Value)))
            .OrderBy(read => search.PositionOf(read.Key, read.Value)!, _order).Select(read => new QueryMatch(read.Key, read.Value));
        world.Checks.That(
            Promise.QueriesShowReads, expected.SequenceEqual(page.Matches),
            $"{search} returns [{NamesOf(page.Matches)}], but its reads show [{NamesOf(expected)}]");
        var isStrict = query.NeedsMajority || query.Quorum.Pr >= query.Quorum.R;
        Check.That(!(isStrict && page.IsPartial), $"{search} is strict, but its page is partial");
        foreach (var key in keys.Except(client.Read.Keys)) CheckUnread(key, page.IsPartial);
    }

    private void CheckUnread(Key key, bool isPartial)
    {
        var partition = world.PartitionOf(key);
        var oracle = world.Oracles[partition];
        var now = world.Clock(at).ToUnixTimeMilliseconds();
        var primaries = _ring.PreferenceList(partition).RegionsFor(at.Name).First().Take(query.Quorum.N).ToList();
        var isMissed = QuorumClocks(partition, primaries, isPartial).Distinct()
            .All(clock => IsOnPage(search.PositionOf(key, oracle.ValueAt(clock, key, now))));
        var mayLackPartition = at.Ring.Version != _ring.Version || (isPartial && !primaries.Contains(at.Name));
        if (world.Checks.Excuses(Promise.QueriesMissNothing, isMissed && (mayLackPartition || HasChanged(key, partition)))) return;

        world.Checks.That(Promise.QueriesMissNothing, !isMissed, $"{search} at {at.Name} has missed {key}");
    }

    /// <summary>What each set of nodes with a read quorum had when the query began. For a partial page, its own node is enough.</summary>
    private IEnumerable<DotSet> QuorumClocks(int partition, List<NodeName> primaries, bool isPartial)
    {
        for (var set = 1; set < 1 << world.Nodes.Count; set++)
        {
            var members = Enumerable.Range(0, world.Nodes.Count).Where(node => ((set >> node) & 1) != 0).ToList();
            var answering = members.Select(node => world.Nodes[node].Name).Intersect(primaries).ToList();
            if (answering.Count < Math.Min(query.Quorum.R, primaries.Count) && !(isPartial && answering.Contains(at.Name))) continue;
            yield return members.Aggregate(DotSet.Empty, (all, node) => all.Union(_clocks[partition][node]));
        }
    }

    private bool HasChanged(Key key, int partition)
    {
        var oracle = world.Oracles[partition];

        // A write during the query is in no clock if it was lost with its disk.
        if (oracle.WritesOf(key).Skip(_writeCounts[key]).Any(write => write.HadNoCopy)) return true;

        var dots = oracle.WritesOf(key).Aggregate(DotSet.Empty, (all, write) => all.Union(oracle.Present(write)));
        var before = _clocks[partition].Select(clock => oracle.Present(clock).Intersect(dots));
        return !before.SequenceEqual(world.Nodes.Select(node => oracle.Present(node.ClockOf(partition)).Intersect(dots)));
    }

    private bool IsOnPage(byte[]? position) => position is not null
        && (query.After is null || _order.Compare(position, query.After) > 0)
        && (_end is null || _order.Compare(position, _end) <= 0);

    private static DotSet[][] ClocksOf(Simulation world) =>
        [.. Enumerable.Range(0, world.Plan.Partitions).Select(partition => world.Nodes.Select(node => node.ClockOf(partition)).ToArray())];

    private static string NamesOf(IEnumerable<QueryMatch> matches) => string.Join(' ', matches.Select(match => match.Key.Name));
}
