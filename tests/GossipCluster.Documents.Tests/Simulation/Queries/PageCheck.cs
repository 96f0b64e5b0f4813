using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Shards;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>Checks that a page shows what reads would show. Create it when the query begins.</summary>
/// <remarks>
/// Of the keys that the query has read, the page must have exactly those that match. It must have read every key that the oracle puts
/// on the page for each possible read quorum, unless a copy of that key has changed during the query.
/// </remarks>
internal sealed class PageCheck(Simulation world, SimNode at, Search search, Query query, IReadOnlyList<Key> keys)
{
    private readonly QuorumViews _views = new(world, at, query, keys);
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
        var isMissed = _views.ValuesOf(key, isPartial, [world.Clock(at)]).All(value => IsOnPage(search.PositionOf(key, value)));
        if (world.Checks.Excuses(Promise.QueriesMissNothing, isMissed && _views.IsUncertain(key, isPartial))) return;

        world.Checks.That(Promise.QueriesMissNothing, !isMissed, $"{search} at {at.Name} has missed {key}");
    }

    private bool IsOnPage(byte[]? position) => position is not null
        && (query.After is null || _order.Compare(position, query.After) > 0)
        && (_end is null || _order.Compare(position, _end) <= 0);

    private static string NamesOf(IEnumerable<QueryMatch> matches) => string.Join(' ', matches.Select(match => match.Key.Name));
}
