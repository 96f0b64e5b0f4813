using System.Globalization;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis.Streams;

/// <summary>The entries that a stream has lost. Counting these instead of the added ones spares XADD a write.</summary>
/// <remarks>A stream of an earlier release has no such register, and so looks as if it never had other entries.</remarks>
/// <param name="Count">How many were trimmed or deleted.</param>
/// <param name="DeletedMax">The greatest id that XDEL has deleted; 0-0 for none.</param>
public readonly record struct StreamRemovals(long Count, StreamId DeletedMax)
{
    internal static readonly FieldName Field = FieldName.Of(DataType.Register, "removed");
    internal static readonly byte[] Path = KeyView.PathsOf([KeyView.Root], [Field])[0];

    /// <summary>How many entries were ever added to a stream that has this length.</summary>
    public long AddedWith(long length) => long.CreateSaturating((Int128)Count + length);

    /// <summary>The text of the register.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Count} {DeletedMax}");

    internal static StreamRemovals Of(KeyView stream) => Parse(stream.ReadRegister(Path).GetValueOrDefault().Span);

    /// <summary>Any other text than that of <see cref="ToString"/> stands for no removals.</summary>
    internal static StreamRemovals Parse(ReadOnlySpan<byte> text)
    {
        var space = text.IndexOf((byte)' ');
        return space > 0 && RedisText.IntegerOf(text[..space]) is long count and >= 0 && StreamId.TryParse(text[(space + 1)..]) is { } id
            ? new StreamRemovals(count, id)
            : default;
    }

    /// <summary>Counts removed entries. A stream does not begin to count while a member would not keep the count.</summary>
    internal static Sliced Note(KeyDraft key, int count, StreamId deleted)
    {
        if (count == 0) return default;

        var known = Of(key.View);
        var deletedMax = deleted.Number > known.DeletedMax.Number ? deleted : known.DeletedMax;
        return new StreamRemovals(known.AddedWith(count), deletedMax).Save(key);
    }

    internal Sliced Save(KeyDraft key)
    {
        var update = new FieldUpdate(Field, new Operation.Assign(RedisText.WordOf(ToString())));
        return key.Apply(new Operation.UpdateMap([update], []), fitsFullKey: true);
    }
}
