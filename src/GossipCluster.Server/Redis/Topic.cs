using System.Text;
using GossipCluster.Actors.Links;

namespace GossipCluster.Node.Redis;

internal enum TopicKind
{
    Channel,
    Pattern,

    /// <summary>A channel of SSUBSCRIBE and SPUBLISH. It is separate from a plain one of its name, and no pattern matches it.</summary>
    Sharded,
}

/// <summary>A channel or a pattern. The name has one character for each byte.</summary>
internal readonly record struct Topic(string Name, TopicKind Kind)
{
    public ReadOnlyMemory<byte> Bytes => Encoding.Latin1.GetBytes(Name);

    public bool IsPattern => Kind == TopicKind.Pattern;

    /// <summary>The approximate memory of one subscription, with its entries in the tables.</summary>
    public long HeapBytes => (sizeof(char) * Name.Length) + 256;

    public static Topic Of(ReadOnlyMemory<byte> name, TopicKind kind) => new(Encoding.Latin1.GetString(name.Span), kind);

    public static BroadcastTopic BroadcastOf(TopicKind kind) =>
        kind == TopicKind.Sharded ? BroadcastTopic.ShardedChannels : BroadcastTopic.Channels;

    /// <summary>The letter before <c>subscribe</c>, <c>unsubscribe</c> and <c>message</c>.</summary>
    public static string PrefixOf(TopicKind kind) => kind switch
    {
        TopicKind.Pattern => "p",
        TopicKind.Sharded => "s",
        _ => string.Empty,
    };
}
