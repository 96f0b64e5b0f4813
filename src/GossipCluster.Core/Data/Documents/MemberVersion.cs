using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Documents;

/// <summary>One of the concurrent values of a member.</summary>
/// <param name="Timestamp">See <see cref="DocumentItem.Timestamp"/>.</param>
/// <param name="Text">The JSON of a scalar or array; empty for an object.</param>
internal readonly record struct MemberVersion(long Timestamp, ReadOnlyMemory<byte> Text)
{
    public bool IsObject => Text.IsEmpty;

    public static MemberVersion Of(in ItemView item)
    {
        var content = new DocumentItem(item.Payload);
        return new MemberVersion(content.Timestamp, item.StoredPayload[^content.Text.Length..]);
    }

    /// <summary>The version that wins. Between equal times the text decides, because a compaction of ids reorders dots.</summary>
    public MemberVersion Against(MemberVersion? rival)
    {
        if (rival is not { } other) return this;
        var order = Timestamp == other.Timestamp ? Text.Span.SequenceCompareTo(other.Text.Span) : Timestamp.CompareTo(other.Timestamp);
        return order > 0 ? this : other;
    }
}
