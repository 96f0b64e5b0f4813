using System.Globalization;
using System.Text;
using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data;

/// <summary>Formats server-sent events: each has a name and one line of JSON.</summary>
/// <remarks>A client resumes from the last id that it has received, so that id must be safe after every event.</remarks>
internal static class WatchForm
{
    private const string AnewLine = $"id: {Client.WatchEvent.AnewId}\n";

    /// <summary>Begins an event after which the client's keys belong to no position.</summary>
    public static byte[] Anew { get; } = Encoding.UTF8.GetBytes(AnewLine);

    /// <summary>The first line: how long a client waits before it reconnects.</summary>
    public static byte[] Retry { get; } = "retry: 1000\n\n"u8.ToArray();

    /// <summary>A comment that keeps the connection alive.</summary>
    public static byte[] KeepAlive { get; } = ": nothing new\n\n"u8.ToArray();

    public static byte[] Reset { get; } = Encoding.UTF8.GetBytes(AnewLine +
        "event: reset\ndata: {\"reason\":\"The node cannot tell what has changed since the position. Discard all known keys: all existing keys follow, up to the next position.\"}\n\n");

    public static byte[] Missed(int keys) => Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"event: missed\ndata: {{\"keys\":{keys}}}\n\n"));

    public static byte[] Position(string? id) => Encoding.UTF8.GetBytes(
        id is null ? AnewLine + "event: position\ndata: {\"resumable\":false}\n\n" : $"id: {id}\nevent: position\ndata: {{}}\n\n");

    public static byte[] End(string sentence)
    {
        using var json = new JsonBuffer();
        json.Raw("event: end\ndata: {"u8).Name("reason"u8).String(sentence).Raw("}\n\n"u8);
        return json.Written.ToArray();
    }

    /// <summary>Returns a function that formats a change, with the same context as a read.</summary>
    /// <param name="gateway">Encodes contexts.</param>
    /// <param name="type">The bucket type.</param>
    /// <param name="namesBucket">True if the feed has several buckets.</param>
    public static Func<FeedEvent, byte[]> Of(StoreGateway gateway, BucketType type, bool namesBucket) => change =>
    {
        using var json = new JsonBuffer();
        json.Raw(change.HasExpired ? "event: expired\ndata: {"u8 : change.Value is null ? "event: deleted\ndata: {"u8 : "event: change\ndata: {"u8).Name("key"u8).String(change.Key.Name);
        if (namesBucket) json.Name("bucket"u8).String(change.Key.Bucket);
        if (Placeholder.Is(change.Value) && type.DataType != DataType.Map)
        {
            // The flag of the placeholder would look like a document, and a client would read it into its class.
            json.Name("type"u8).String(TypeJson.Of(type.DataType).Utf8).Name("value"u8).String(Placeholder.FlagName);
        }
        else if (change.Value is { } value)
        {
            json.Name("type"u8).String(TypeJson.Of(value.Type).Utf8).Name("value"u8);
            TypeJson.WriteValue(json, value, allVersions: false);
        }

        json.Name("context"u8).String(gateway.Encode(change.Key, type.N, change.Clock, change.Value)).Raw("}\n\n"u8);
        return json.Written.ToArray();
    };
}
