using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Indexes;

/// <summary>The place of a key in the index of its bucket: the kept part of an <see cref="IndexValue"/>, a 0, and the key's name.</summary>
internal static class IndexPosition
{
    /// <summary>The size of the longest position, and of a bound just after it.</summary>
    public const int BytesMax = (IndexShape.PartsMax * (IndexValue.KeptBytesMax + 1)) + Key.NameBytesMax + 4;

    public static readonly Form<byte[]> Form = new(
        (ref reader) => reader.ReadPrefixed(BytesMax).ToArray(), (writer, position) => writer.WritePrefixed(position));

    public static IComparer<byte[]> Ascending => IndexValue.Ascending;

    public static IComparer<byte[]> Descending { get; } = Comparer<byte[]>.Create(static (a, b) => b.SequenceCompareTo(a));

    public static byte[] Of(ReadOnlySpan<byte> value, ReadOnlySpan<byte> name) => [.. IndexValue.Kept(value), 0, .. name];

    public static ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> position) => position[(position.IndexOf((byte)0) + 1)..];

    /// <summary>The key at a position, in the bucket of another key.</summary>
    public static Key KeyOf(ReadOnlySpan<byte> position, Key bucket) => KeyNamed(NameOf(position), bucket);

    public static Key KeyNamed(ReadOnlySpan<byte> name, Key bucket) =>
        bucket.IsAtomic ? bucket.AtomicSibling(name) : Key.OfParts(bucket.BucketPrefix, name);
}

/// <summary>The positions from <paramref name="Low"/> up to, but not including, <paramref name="High"/>, in one direction.</summary>
internal sealed record PositionRange(byte[] Low, byte[] High, bool IsDescending)
{
    public static PositionRange LongArrays { get; } = new(IndexValue.LongArray, IndexValue.Missing, IsDescending: false);

    public TimeOrder Times { get; init; } = TimeOrder.ByText;

    public IComparer<byte[]> Order => IsDescending ? IndexPosition.Descending : IndexPosition.Ascending;

    public bool IsEmpty => Low.SequenceCompareTo(High) >= 0;

    public bool Contains(ReadOnlySpan<byte> position) => position.SequenceCompareTo(Low) >= 0 && position.SequenceCompareTo(High) < 0;

    /// <summary>Where an index keeps the times among the strings of this range; null if the range has no strings.</summary>
    public PositionRange? OfTimes()
    {
        if (Low is [> IndexValue.Text, ..] || High is [] or [< IndexValue.Text, ..]) return null;

        var kind = (byte)Times;
        byte[] low = Low is [IndexValue.Text, .. var from] ? [kind, .. from] : [kind];
        byte[] high = High is [IndexValue.Text, .. var to] ? [kind, .. to] : [(byte)(kind + 1)];
        return this with { Low = low, High = high };
    }

    /// <summary>The part of this range between two bounds.</summary>
    public PositionRange Within(byte[] low, byte[] high) =>
        this with { Low = Low.SequenceCompareTo(low) < 0 ? low : Low, High = High.SequenceCompareTo(high) > 0 ? high : High };

    /// <summary>The part of this range that follows a position.</summary>
    public PositionRange After(byte[] position)
    {
        if (IsDescending) return position.SequenceCompareTo(High) < 0 ? this with { High = position } : this;
        return position.SequenceCompareTo(Low) >= 0 ? this with { Low = [.. position, 0] } : this;
    }
}
