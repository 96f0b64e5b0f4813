using System.Collections.Concurrent;
using GossipCluster.Till;

namespace GossipCluster.EndToEnd.Tests.Offline;

/// <summary>The test's own record of the sales of one shop. It depends on no file of a till or node.</summary>
internal sealed class Ledger(string shop)
{
    private readonly ConcurrentDictionary<string, Entry> _sales = new(StringComparer.Ordinal);
    private int _lastNumber;

    public string Shop => shop;

    public int ConfirmedCount => _sales.Values.Count(entry => entry.IsConfirmed);

    public int UnconfirmedCount => _sales.Count - ConfirmedCount;

    /// <summary>Notes a sale before its till learns of it. Each sale has another price.</summary>
    public (string Sale, int Cents) Begin(string till)
    {
        var number = Interlocked.Increment(ref _lastNumber);
        var sale = $"{till}-{number}";
        _sales[sale] = new Entry(Cents: 100 + number, IsConfirmed: false);
        return (sale, _sales[sale].Cents);
    }

    public void Confirm(string sale) => _sales[sale] = _sales[sale] with { IsConfirmed = true };

    /// <summary>Returns null if the bucket counts each sale once, and has nothing else. Otherwise describes a difference.</summary>
    /// <remarks>If a till was killed before it confirmed a sale, that sale may be missing, but only as a whole.</remarks>
    public string? FindDifference(IReadOnlyDictionary<string, Tally> bucket)
    {
        var expected = _sales
            .Where(sale => sale.Value.IsConfirmed || bucket.ContainsKey(sale.Key))
            .ToDictionary(sale => sale.Key, sale => new Tally(1, sale.Value.Cents), StringComparer.Ordinal);
        expected[Tally.TotalsKey] = new Tally(expected.Count, expected.Values.Sum(sale => sale.Cents));

        var key = expected.Keys.Union(bucket.Keys).FirstOrDefault(one => expected.GetValueOrDefault(one) != bucket.GetValueOrDefault(one));
        return key is null ? null : $"{key} in {shop} is [{bucket.GetValueOrDefault(key)}], not [{expected.GetValueOrDefault(key)}]";
    }

    private sealed record Entry(int Cents, bool IsConfirmed);
}
