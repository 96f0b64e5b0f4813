using GossipCluster.Core.Data.Items;
using GossipCluster.Json;

namespace GossipCluster.Documents.Data;

/// <summary>One of the concurrent values of a member.</summary>
/// <param name="Timestamp">See <see cref="DocumentItem.Timestamp"/>.</param>
/// <param name="Text">The JSON of a scalar, an array or a whole object; empty for the marker of an object.</param>
internal readonly record struct MemberVersion(long Timestamp, ReadOnlyMemory<byte> Text)
{
    public static readonly MemberVersion EmptyArray = new(0, "[]"u8.ToArray());
    public static readonly MemberVersion Zero = new(0, "0"u8.ToArray());

    /// <summary>For a whole object: see <see cref="Creation.Stamp"/>. Otherwise 0.</summary>
    public uint Stamp { get; init; }

    /// <summary>True for a marker.</summary>
    public bool IsObject => Text.IsEmpty;

    public bool IsWholeObject => JsonText.IsObject(Text.Span);

    public bool IsArray => JsonText.IsArray(Text.Span);

    public bool IsDefault => Timestamp < 0;

    public static MemberVersion Of(in ItemView item) => Of(item, new DocumentItem(item.Payload));

    public static MemberVersion Of(in ItemView item, in DocumentItem content) =>
        new(content.Timestamp, item.StoredPayload[^content.Text.Length..])
        {
            Stamp = JsonText.IsObject(content.Text) ? content.Stamp : 0,
        };

    /// <summary>The version that wins. Between equal times the text decides, because a compaction of ids reorders dots.</summary>
    public MemberVersion Against(MemberVersion? rival)
    {
        if (rival is not { } other) return this;
        var order = Timestamp == other.Timestamp ? Text.Span.SequenceCompareTo(other.Text.Span) : Timestamp.CompareTo(other.Timestamp);
        return order > 0 || (order == 0 && Stamp > other.Stamp) ? this : other;
    }
}
