using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Shards;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>Compares a page or a total with a scan of all keys. Create it when the query begins.</summary>
/// <remarks>Each key must count as the query's own read of it shows, or else as some read quorum would have shown.</remarks>
internal sealed class ScreenCheck(Simulation world, SimNode at, Screen screen, Query query, IReadOnlyList<Key> keys)
{
    public const string Wrong = "differs from a scan";
    public const string WrongOrder = "has a wrong order";

    public static readonly Promise PagesEqualScans = new("pages equal a scan of a quorum", _ => true);
    public static readonly Promise TotalsEqualScans = new("counts and sums equal a scan of a quorum", _ => false);

    private readonly QuorumViews _views = new(world, at, query, keys);
    private readonly IComparer<byte[]> _order = screen.IsDescending ? IndexPosition.Descending : IndexPosition.Ascending;

    // Documents expire by the clock of the node that searches.
    private readonly HashSet<DateTimeOffset> _times = [.. world.Nodes.Select(world.Clock)];
    private byte[]? _end;

    public void Run(ClientQuery client, QueryReply.Page page)
    {
        _times.UnionWith(world.Nodes.Select(world.Clock));
        _end = page.Next is { } next ? QueryCursor.Resume(query, next)!.After : null;
        Check.That(_end is null || !_end.AsSpan().SequenceEqual(query.After), $"the cursor of {screen} does not move on");
        Check.That(!(query.NeedsMajority && page.IsPartial), $"{screen} is strict, but its page is partial");

        if (page.Total is not null) CheckTotal(client, page, screen.TotalIn(page));
        else CheckPage(client, page);
    }

    private static string? TextOf(DataValue? value) => value is DocumentValue document ? Encoding.UTF8.GetString(document.Json.Span) : null;

    private void CheckPage(ClientQuery client, QueryReply.Page page)
    {
        var inOrder = page.Matches.Where(match => IsOnPage(match.Key, match.Value)).DistinctBy(match => match.Key)
            .OrderBy(match => screen.PositionOf(match.Key, match.Value)!, _order).Take(query.Limit);
        Check.That(inOrder.SequenceEqual(page.Matches), $"{screen} {WrongOrder}, or a row that does not belong on the page");

        foreach (var key in keys)
        {
            var shown = TextOf(page.Matches.FirstOrDefault(match => match.Key == key)?.Value);
            var isPossible = RowsOf(key, client, page).Any(value => TextOf(value) == shown);
            if (world.Checks.Excuses(PagesEqualScans, !isPossible && IsUncertain(key, client, page))) continue;
            world.Checks.That(PagesEqualScans, isPossible, $"{screen} at {at.Name} {Wrong}: {key} is {shown ?? "missing"}");
        }
    }

    private void CheckTotal(ClientQuery client, QueryReply.Page page, long total)
    {
        HashSet<long> possible = [0];
        foreach (var key in keys)
        {
            var amounts = RowsOf(key, client, page).Select(value => value is null ? 0 : screen.AmountOf(value)).ToHashSet();
            possible = [.. possible.SelectMany(_ => amounts, (sum, amount) => sum + amount)];
        }

        var isPossible = possible.Contains(total);
        if (world.Checks.Excuses(TotalsEqualScans, !isPossible && keys.Any(key => IsUncertain(key, client, page)))) return;
        world.Checks.That(TotalsEqualScans, isPossible, $"{screen} at {at.Name} {Wrong}: {total} is none of {string.Join(' ', possible)}");
    }

    private bool IsUncertain(Key key, ClientQuery client, QueryReply.Page page) =>
        !client.Read.ContainsKey(key) && _views.IsUncertain(key, page.IsPartial);

    /// <summary>The values with which a key may count on this page, and null if it may be left out.</summary>
    private IEnumerable<DataValue?> RowsOf(Key key, ClientQuery client, QueryReply.Page page)
    {
        var times = world.Plan.Expires ? _times : _times.Take(1);
        var values = client.Read.TryGetValue(key, out var read) ? [read] : _views.ValuesOf(key, page.IsPartial, times);
        return values.Select(value => IsOnPage(key, value) ? value : null);
    }

    private bool IsOnPage(Key key, DataValue? value) => screen.PositionOf(key, value) is { } position
        && (query.After is null || Follows(key, position, query.After))
        && (_end is null || !Follows(key, position, _end));

    private bool Follows(Key key, byte[] position, byte[] cursor)
    {
        if (!screen.IsTotal) return _order.Compare(position, cursor) > 0;

        var partition = world.PartitionOf(key);
        return partition == cursor[1] ? cursor.Length == 2 || _order.Compare(position, cursor[2..]) > 0 : partition > cursor[1];
    }
}
