using System.Collections.Immutable;

namespace GossipCluster.Core.Data.Items;

/// <summary>A sum for each bucket type. A replica has few types, so this is a list.</summary>
internal sealed class TypeSums
{
    private readonly List<Sum> _sums = [];

    public void Add(Key key, long amount)
    {
        if (amount == 0) return;

        var type = key.TypeBytes;
        foreach (var sum in _sums)
        {
            if (!type.SequenceEqual(sum.TypeBytes)) continue;

            sum.Total += amount;
            return;
        }

        _sums.Add(new Sum(key.Type, type.ToArray()) { Total = amount });
    }

    public long Of(ImmutableArray<string> types)
    {
        var total = 0L;
        foreach (var sum in _sums)
        {
            if (types.Contains(sum.Type, StringComparer.Ordinal)) total += sum.Total;
        }

        return total;
    }

    private sealed record Sum(string Type, byte[] TypeBytes)
    {
        public long Total { get; set; }
    }
}
