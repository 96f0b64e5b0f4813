using System.Text;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Redis;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>The subcommands of CLIENT that list, end and wake the connections of this node.</summary>
internal static class OtherClients
{
    /// <summary>A client sees the others whose database it may read.</summary>
    public static async Task<RedisReply> ListAsync(RedisConnection client, Arguments args)
    {
        var isWanted = ListFilterOf(args);

        // Thousands of lines take too long for an event loop.
        await Task.Yield();
        var visible = Around(client).Where(other => other == client || MayRead(other.Bucket)).Where(isWanted).OrderBy(other => other.Id);
        return ClientLine.ReplyOf(visible);

        bool MayRead(string bucket) => client.Caller!.May(Access.Read, BucketType.Redis.Name, bucket);
    }

    public static async Task<RedisReply> KillAsync(RedisConnection client, Arguments args)
    {
        client.Require(Access.Admin, bucket: string.Empty);
        var isOldForm = args.Left == 1;
        List<Func<RedisConnection, bool>> filters = isOldForm ? [HasAddress(args.Next(), isLocal: false)] : KillFiltersOf(client, args);

        await Task.Yield();
        var found = Around(client).Where(other => filters.TrueForAll(matches => matches(other))).ToList();
        foreach (var other in found)
        {
            // The client gets its reply first.
            if (other == client) client.HasQuit = true;
            else other.Output.Abort();
        }

        if (!isOldForm) return Of(found.Count);
        return found.Count > 0 ? Ok : throw new RedisCommandException("ERR No such client");
    }

    public static async Task<RedisReply> UnblockAsync(RedisConnection client, Arguments args)
    {
        client.Require(Access.Admin, bucket: string.Empty);
        if (args.Left > 2) throw RedisCommandException.Subcommand("CLIENT", args.Words[1]);
        var id = args.Next();
        var withError = (args.Left > 0 ? args.NextWord() : "TIMEOUT") switch
        {
            "TIMEOUT" => false,
            "ERROR" => true,
            _ => throw new RedisCommandException("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR"),
        };
        var number = RedisText.IntegerOf(id.Span) ?? throw new RedisCommandException("ERR value is not an integer or out of range");

        // The other client may continue on this thread, which must not be an event loop.
        await Task.Yield();
        var other = client.Server.Clients.GetValueOrDefault(number);
        return Of(other is { IsBlocked: true } && IsAround(client, other) && other.BlockTimeout!.TryEnd(withError));
    }

    private static IEnumerable<RedisConnection> Around(RedisConnection client) =>
        client.Server.Clients.Values.Where(other => IsAround(client, other));

    /// <summary>For a client of the second port, that port is the whole server.</summary>
    private static bool IsAround(RedisConnection client, RedisConnection other) =>
        other.FirstDatabase >= client.FirstDatabase && !other.Output.IsClosed;

    private static Func<RedisConnection, bool> ListFilterOf(Arguments args)
    {
        if (args.Left == 0) return _ => true;
        if (args.Left == 2 && args.Take("TYPE")) return HasType(args.Next());
        if (args.Left < 2 || !args.Take("ID")) throw RedisCommandException.Syntax;

        var ids = args.Rest().Select(id => RedisText.IntegerOf(id.Span) ?? throw new RedisCommandException("ERR Invalid client ID"))
            .ToHashSet();
        return other => ids.Contains(other.Id);
    }

    /// <summary>Of an option that is given twice, the last one counts.</summary>
    private static List<Func<RedisConnection, bool>> KillFiltersOf(RedisConnection client, Arguments args)
    {
        Dictionary<string, Func<RedisConnection, bool>> filters = new(StringComparer.Ordinal) { ["SKIPME"] = other => other != client };
        while (args.Left > 0)
        {
            var option = args.NextWord();
            var value = args.Next();
            filters[option] = option switch
            {
                "ID" => HasId(value),
                "TYPE" => HasType(value),
                "ADDR" or "LADDR" => HasAddress(value, isLocal: option == "LADDR"),
                "USER" when value.Span.SequenceEqual("default"u8) => _ => true,
                "USER" => throw new RedisCommandException($"ERR No such user '{Arguments.TextOf(value)}'"),
                "SKIPME" when Ascii.EqualsIgnoreCase(value.Span, "yes") => other => other != client,
                "SKIPME" when Ascii.EqualsIgnoreCase(value.Span, "no") => _ => true,
                _ => throw RedisCommandException.Syntax,
            };
        }

        return [.. filters.Values];
    }

    private static Func<RedisConnection, bool> HasId(ReadOnlyMemory<byte> word) => RedisText.IntegerOf(word.Span) is > 0 and var id
        ? other => other.Id == id
        : throw new RedisCommandException("ERR client-id should be greater than 0");

    private static Func<RedisConnection, bool> HasType(ReadOnlyMemory<byte> word) => Arguments.TextOf(word).ToUpperInvariant() switch
    {
        "NORMAL" => other => other.SubscriptionCount == 0,
        "PUBSUB" => other => other.SubscriptionCount > 0,
        "MASTER" or "REPLICA" or "SLAVE" => _ => false,
        _ => throw new RedisCommandException($"ERR Unknown client type '{Arguments.TextOf(word)}'"),
    };

    private static Func<RedisConnection, bool> HasAddress(ReadOnlyMemory<byte> word, bool isLocal) => other =>
        Ascii.Equals(word.Span, $"{(isLocal ? other.Context.LocalEndPoint : other.Context.RemoteEndPoint)}");
}
