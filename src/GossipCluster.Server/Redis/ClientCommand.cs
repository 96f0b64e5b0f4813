using System.Globalization;
using System.Text;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Redis;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>CLIENT: names a connection, and describes those of this node.</summary>
internal static class ClientCommand
{
    public static RedisCommand Command =>
        new("CLIENT", -2, "Only `ID`, `INFO`, `LIST`, `SETNAME`, `GETNAME` and `SETINFO`. `LIST` has the clients of this node.")
        {
            Run = RunAsync,
            AlsoRuns = ClientState.Loading,
        };

    public static RedisReply SetName(RedisConnection client, ReadOnlyMemory<byte> name)
    {
        RequireWord(name, "Client names");
        client.Name = name;
        return Ok;
    }

    private static async ValueTask<RedisReply?> RunAsync(RedisConnection client, Arguments args) => args.NextWord() switch
    {
        "ID" => Of(client.Id),
        "INFO" => Of(LineOf(client, "client|info")),
        "LIST" => await ListAsync(client, args),
        "GETNAME" => Of(client.Name),
        "SETNAME" => SetName(client, args.Next()),
        "SETINFO" => SetInfo(client, args),
        var other => throw ConnectionCommands.Unknown(args, other),
    };

    /// <summary>A space or a line break would let one client forge the line of another.</summary>
    private static void RequireWord(ReadOnlyMemory<byte> text, string what)
    {
        RedisLimits.Check(text.Length, RedisLimits.NameBytesMax, "bytes in a name");
        if (!IsWord(text)) throw new RedisCommandException($"ERR {what} cannot contain spaces, newlines or special characters.");
    }

    private static bool IsWord(ReadOnlyMemory<byte> text) => !text.Span.ContainsAnyExceptInRange((byte)'!', (byte)'~');

    /// <summary>Clients send this while they connect, so what cannot be shown is ignored.</summary>
    private static RedisReply SetInfo(RedisConnection client, Arguments args)
    {
        if (args.Rest() is not [var attribute, { Length: <= RedisLimits.NameBytesMax } value] || !IsWord(value)) return Ok;

        var text = Encoding.ASCII.GetString(value.Span);
        if (Ascii.EqualsIgnoreCase(attribute.Span, "LIB-NAME")) client.Library = client.Library with { Name = text };
        if (Ascii.EqualsIgnoreCase(attribute.Span, "LIB-VER")) client.Library = client.Library with { Version = text };
        return Ok;
    }

    /// <summary>A client sees the others whose database it may read.</summary>
    private static async Task<RedisReply> ListAsync(RedisConnection client, Arguments args)
    {
        var isWanted = FilterOf(args);

        // Thousands of lines take too long for an event loop.
        await Task.Yield();
        var visible = client.Server.Clients.Values
            .Where(other => other == client || (other.FirstDatabase >= client.FirstDatabase && MayRead(other.Bucket)))
            .Where(isWanted)
            .OrderBy(other => other.Id);
        return Of(string.Concat(visible.Select(other => LineOf(other, other == client ? "client|list" : null))));

        bool MayRead(string bucket) => client.Caller!.May(Access.Read, BucketType.Redis.Name, bucket);
    }

    private static Func<RedisConnection, bool> FilterOf(Arguments args)
    {
        if (args.Left == 0) return _ => true;
        if (args.Left > 1 && args.Take("ID"))
        {
            var ids = args.Rest().Select(id => RedisText.IntegerOf(id.Span) ?? throw new RedisCommandException("ERR Invalid client ID"))
                .ToHashSet();
            return other => ids.Contains(other.Id);
        }

        return (args.Left == 2 && args.Take("TYPE") ? args.NextWord() : null) switch
        {
            "NORMAL" => other => other.SubscriptionCount == 0,
            "PUBSUB" => other => other.SubscriptionCount > 0,
            "MASTER" or "REPLICA" or "SLAVE" => _ => false,
            null => throw RedisCommandException.Syntax,
            var type => throw new RedisCommandException($"ERR Unknown client type '{type}'"),
        };
    }

    /// <summary>Another thread may run the client meanwhile, so each property is read once.</summary>
    private static string LineOf(RedisConnection client, string? command)
    {
        var clock = client.Server.Clock;
        var transaction = client.Transaction;
        var subscriptions = client.SubscriptionCount;
        var patterns = subscriptions == 0 ? 0 : client.Server.Channels.PatternCountOf(client.Subscriber);
        var flags = $"{(subscriptions > 0 ? "P" : null)}{(transaction is null ? null : "x")}{(client.IsBlocked ? "b" : null)}";
        (string Name, object? Value)[] fields =
        [
            ("id", client.Id),
            ("addr", client.Context.RemoteEndPoint),
            ("laddr", client.Context.LocalEndPoint),
            ("name", Encoding.ASCII.GetString(client.Name.GetValueOrDefault().Span)),
            ("age", (long)clock.GetElapsedTime(client.OpenedAt).TotalSeconds),
            ("idle", (long)clock.GetElapsedTime(client.ActiveAt).TotalSeconds),
            ("flags", flags.Length == 0 ? "N" : flags),
            ("db", client.Database),
            ("sub", Math.Max(0, subscriptions - patterns)),
            ("psub", patterns),
            ("multi", transaction?.Count ?? -1),
            ("cmd", command ?? client.LastCommand?.Name.ToLowerInvariant() ?? "NULL"),
            ("resp", client.Output.IsResp3 ? 3 : 2),
            ("lib-name", client.Library.Name),
            ("lib-ver", client.Library.Version),
        ];
        return string.Join(' ', fields.Select(field => string.Create(CultureInfo.InvariantCulture, $"{field.Name}={field.Value}"))) + "\n";
    }
}
