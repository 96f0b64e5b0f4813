using System.Globalization;
using System.Text;
using GossipCluster.Node.Redis.Tracking;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>Describes connections for CLIENT INFO and CLIENT LIST.</summary>
internal static class ClientLine
{
    public static RedisReply ReplyOf(IEnumerable<RedisConnection> clients) =>
        new RedisReply.Resp3Value(Resp3Type.Verbatim, Encoding.ASCII.GetBytes($"txt:{string.Concat(clients.Select(Of))}"));

    /// <summary>Has every field of Redis, because libraries require them. Those of buffers that a node does not have are 0.</summary>
    /// <remarks>Another thread may run the client meanwhile, so each property is read once.</remarks>
    private static string Of(RedisConnection client)
    {
        var clock = client.Server.Clock;
        var transaction = client.Transaction;
        var subscriptions = client.SubscriptionCount;
        var subscriber = subscriptions == 0 ? null : client.Subscriber;
        var flags = $"{(subscriptions > 0 ? "P" : null)}{(transaction is null ? null : "x")}{(client.IsBlocked ? "b" : null)}";
        flags += TrackingCommands.FlagsOf(client);
        var queuedBytes = transaction?.Bytes ?? 0;
        var unreadBytes = client.Output.Bytes;
        (string Name, object? Value)[] fields =
        [
            ("id", client.Id),
            ("addr", client.Context.RemoteEndPoint),
            ("laddr", client.Context.LocalEndPoint),
            ("fd", client.Descriptor),
            ("name", Encoding.ASCII.GetString(client.Name.GetValueOrDefault().Span)),
            ("age", (long)clock.GetElapsedTime(client.OpenedAt).TotalSeconds),
            ("idle", (long)clock.GetElapsedTime(client.ActiveAt).TotalSeconds),
            ("flags", flags.Length == 0 ? "N" : flags),
            ("db", client.Database),
            ("sub", subscriber?.CountOf(TopicKind.Channel) ?? 0),
            ("psub", subscriber?.CountOf(TopicKind.Pattern) ?? 0),
            ("ssub", subscriber?.CountOf(TopicKind.Sharded) ?? 0),
            ("multi", transaction?.Count ?? -1),
            ("qbuf", 0),
            ("qbuf-free", 0),
            ("argv-mem", 0),
            ("multi-mem", queuedBytes),
            ("rbs", 0),
            ("rbp", 0),
            ("obl", 0),
            ("oll", 0),
            ("omem", unreadBytes),
            ("tot-mem", queuedBytes + unreadBytes),
            ("events", unreadBytes > 0 ? "rw" : "r"),
            ("cmd", client.LastSubcommand ?? client.LastCommand?.Name.ToLowerInvariant() ?? "NULL"),
            ("user", "default"),
            ("redir", TrackingCommands.RedirectOf(client)),
            ("resp", client.Output.IsResp3 ? 3 : 2),
            ("lib-name", client.Library.Name),
            ("lib-ver", client.Library.Version),
        ];
        return string.Join(' ', fields.Select(field => string.Create(CultureInfo.InvariantCulture, $"{field.Name}={field.Value}"))) + "\n";
    }
}
