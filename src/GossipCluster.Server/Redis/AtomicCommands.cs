using System.Collections.Frozen;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>The commands of an atomic database. Each one goes to the proposer of that database as a whole, with all its keys.</summary>
internal static class AtomicCommands
{
    private static readonly ReadOnlyMemory<byte> FirstPage = RedisText.WordOf(0);

    /// <summary>Commands without keys, scripts and transactions are the same as in a plain database.</summary>
    public static FrozenDictionary<string, RedisCommand> All { get; } = BucketCommand.All.Values
        .Where(command => command.IsForClients)
        .Select(Of)
        .UnionBy(RedisCommand.All.Values, command => command.Name, StringComparer.Ordinal)
        .ToFrozenDictionary(command => command.Name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Deletes the keys of a database, page by page.</summary>
    public static async Task FlushAsync(RedisConnection client, string bucket) =>
        await PagesAsync(client, bucket, "SCAN.DELETE").CountAsync();

    private static RedisCommand Of(BucketCommand command)
    {
        var plain = RedisCommand.All.GetValueOrDefault(command.Name);
        return new RedisCommand(command.Name, command.Arity, command.Difference)
        {
            Keys = plain?.Keys ?? command.Keys,
            ClientPlan = (client, args) => PlanOf(client, command, args),
            Admit = client => client.Require(command.Use == KeyUse.Read ? Access.Read : Access.Write, client.Bucket),
            Run = command.Name switch
            {
                // Outside a transaction these take pages, so that other requests of the partition run in between.
                "KEYS" => ListAsync,
                "DBSIZE" => async (client, _) => RedisReply.Of(await CountAsync(client)),
                "FLUSHDB" => plain!.Run,
                _ => command.BlockingOf is null ? null : (client, args) => BlockingCommands.RunAsync(client, command, args),
            },
        };
    }

    /// <summary>A command that adds data is refused alone. Otherwise it would take the others of its pipeline with it.</summary>
    private static CommandPlan PlanOf(RedisConnection client, BucketCommand command, Arguments args)
    {
        if (command.Grows && !client.Server.Memory.TakesData) throw client.Server.Memory.Refusal();

        var words = client.FirstDatabase == 0 ? args.Words : DatabaseNumbers.FromAtomicPort(command.Name, args.Words);
        return CommandPlan.Of(KeyCall.Atomic(words));
    }

    private static ValueTask<long> CountAsync(RedisConnection client) =>
        PagesAsync(client, client.Bucket, "SCAN").Select(page => (long)page.Count).SumAsync();

    private static async ValueTask<RedisReply?> ListAsync(RedisConnection client, Arguments args)
    {
        List<RedisReply> found = [];
        var bytes = 0L;
        await foreach (var page in PagesAsync(client, client.Bucket, "SCAN", RedisText.WordOf("MATCH"), args.Next()))
        {
            bytes += page.Sum(name => name.Size);
            RedisLimits.Check(bytes, RedisLimits.ReplyBytesMax, "bytes in a reply");
            found.AddRange(page);
        }

        return Many(found);
    }

    private static async IAsyncEnumerable<IReadOnlyList<RedisReply>> PagesAsync(
        RedisConnection client, string bucket, string command, params ReadOnlyMemory<byte>[] options)
    {
        var cursor = FirstPage;
        do
        {
            var call = KeyCall.Atomic(command, [cursor, RedisText.WordOf("COUNT"), RedisText.WordOf(int.MaxValue), .. options]);
            var page = (Aggregate)await client.RunAsync(CommandPlan.Of(call), bucket);
            cursor = WordOf(page.Items[0]);
            yield return ((Aggregate)page.Items[1]).Items;
        }
        while (!cursor.Span.SequenceEqual(FirstPage.Span));
    }
}
