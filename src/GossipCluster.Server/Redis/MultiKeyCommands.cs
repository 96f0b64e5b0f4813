using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Types;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>Commands on several keys. They are made of commands on each key.</summary>
internal static class MultiKeyCommands
{
    public const string NotAtomic = "Not atomic across keys.";
    private const string TwoHashes = "An element counts twice if it is in an imported HyperLogLog and in one that was created here.";

    public static readonly IEqualityComparer<Bulk> ByContent = EqualityComparer<Bulk>.Create(
        (x, y) => x!.Bytes.Span.SequenceEqual(y!.Bytes.Span),
        bulk =>
        {
            var hash = default(HashCode);
            hash.AddBytes(bulk.Bytes.Span);
            return hash.ToHashCode();
        });

    public static RedisCommand[] All =>
    [
        OnKeys("DEL", keys => Count("DEL", keys)),
        OnKeys("UNLINK", keys => Count("DEL", keys)),
        OnKeys("EXISTS", keys => Count("EXISTS", keys)),
        OnKeys("TOUCH", keys => Count("EXISTS", keys)),
        OnKeys("MGET", keys => new CommandPlan([.. Each("GET", keys)], Strings)),
        new("MSET", -3, NotAtomic) { Plan = args => CommandPlan.Of<Status>(args.Pairs().Select(pair => new KeyCall("SET", pair.Name, pair.Value)), _ => Ok), Keys = (1, -1, 2) },
        new("MSETNX", -3, "Decides. Only one key.") { Plan = SetIfMissing, Keys = (1, -1, 2) },
        .. OnSets("SUNION", (result, other) => result.UnionWith(other)),
        .. OnSets("SINTER", (result, other) => result.IntersectWith(other)),
        .. OnSets("SDIFF", (result, other) => result.ExceptWith(other)),
        new("SINTERCARD", -3, NotAtomic) { Plan = args => CountShared("SMEMBERS", args) },
        new("ZINTERCARD", -3, NotAtomic) { Plan = args => CountShared("Z.GET", args) },
        .. SortedSetAlgebra.All,
        .. PopCommands.All,
        OnKeys("PFCOUNT", keys => Union(keys, hll => Of(hll.Estimate)))
            with { Difference = $"The precision is the same, but not each estimate. {TwoHashes}" },
        new("PFMERGE", -2, $"{NotAtomic} {TwoHashes}") { Run = MergeAsync, Keys = (1, -1, 1) },
    ];

    public static IEnumerable<KeyCall> Each(string command, IEnumerable<ReadOnlyMemory<byte>> keys) => keys.Select(key => new KeyCall(command, key));

    public static CommandPlan Count(string command, IEnumerable<ReadOnlyMemory<byte>> keys) => CommandPlan.Of<Whole>(Each(command, keys), counts => Of(counts.Sum(count => count.Value)));

    private static RedisCommand OnKeys(string name, Func<ReadOnlyMemory<byte>[], CommandPlan> plan) => new(name, -2, NotAtomic) { Plan = args => plan(args.Rest()), Keys = (1, -1, 1) };

    private static CommandPlan SetIfMissing(Arguments args) => args.Pairs().ToArray() is [var (key, value)]
        ? CommandPlan.Of(new KeyCall("SETNX", key, value))
        : throw new RedisCommandException("ERR MSETNX is refused with several keys. Use SETNX for each key, or use one hash.");

    /// <summary>A key of another type counts as missing. A key that cannot be read does not.</summary>
    private static RedisReply Strings(KeyCall[] calls)
    {
        var values = Array.ConvertAll(calls, call => call.Reply is Failure failure && failure.Text.StartsWith("WRONGTYPE", StringComparison.Ordinal) ? Nil : call.Reply);
        return Array.Find(values, value => value is Failure) ?? Many(values);
    }

    private static RedisCommand[] OnSets(string name, Action<HashSet<Bulk>, IEnumerable<Bulk>> combine)
    {
        return [OnKeys(name, Read), new(name + "STORE", -3, NotAtomic) { Run = StoreAsync, Keys = (1, -1, 1) }];

        CommandPlan Read(ReadOnlyMemory<byte>[] keys) => CommandPlan.Of<Aggregate>(Each("SMEMBERS", keys), sets =>
        {
            HashSet<Bulk>? result = null;
            foreach (var members in sets.Select(set => set.Items.Cast<Bulk>()))
            {
                if (result is null) result = members.ToHashSet(ByContent);
                else combine(result, members);
            }

            return Many(result!, ReplyShape.Set);
        });

        async ValueTask<RedisReply?> StoreAsync(RedisConnection client, Arguments args)
        {
            var (target, members) = (args.Next(), (Aggregate)await client.RunAsync(Read(args.Rest())));
            return await client.RunAsync(CommandPlan.Of(new KeyCall("S.STORE", target, [.. members.Items.Select(member => ((Bulk)member).Bytes)])));
        }
    }

    private static CommandPlan CountShared(string read, Arguments args)
    {
        var (keys, limit) = (args.NextKeys(), args.Take("LIMIT") ? RedisText.IntegerOf(args.Next().Span) ?? -1 : 0);
        if (limit < 0) throw new RedisCommandException("ERR LIMIT can't be negative");
        args.End();
        return CommandPlan.Of<Aggregate>(Each(read, keys), sets =>
        {
            var members = sets.SelectMany(set => set.Items.OfType<Bulk>()).CountBy(member => member, ByContent);
            return Of(Math.Min(members.Count(member => member.Value == keys.Length), limit == 0 ? long.MaxValue : limit));
        });
    }

    private static CommandPlan Union(ReadOnlyMemory<byte>[] keys, Func<DataValue.Hll, RedisReply> reply) =>
        CommandPlan.Of<Bulk>(Each("PF.GET", keys), parts => reply(DataValue.Hll.Union(parts.Select(part => part.Bytes))));

    private static async ValueTask<RedisReply?> MergeAsync(RedisConnection client, Arguments args)
    {
        var (target, sources) = (args.Next(), args.Rest());
        var registers = (Bulk)await client.RunAsync(Union(sources, hll => new Bulk(hll.ToRegisters())));
        var merge = await client.RunAsync(new CommandPlan([.. Each("PFEXPORT", sources)], ImportedHashOf)) is Bulk hash
            ? new KeyCall("PFIMPORT", target, hash.Bytes, registers.Bytes)
            : new KeyCall("PF.MERGE", target, registers.Bytes);
        await client.RunAsync(CommandPlan.Of(merge));
        return Ok;
    }

    /// <summary>The hash function of the first imported HyperLogLog; nil if there is none. Older nodes do not know the command.</summary>
    private static RedisReply ImportedHashOf(KeyCall[] exports)
    {
        var replies = Array.ConvertAll(exports, call => call.Reply);
        return Array.Find(replies, reply => reply is Failure error && !error.Text.EndsWith(KeyCommand.Upgrade, StringComparison.Ordinal))
            ?? replies.OfType<Aggregate>().Select(export => (Bulk)export.Items[0])
                .FirstOrDefault(hash => HllHash.Named(hash.Bytes.Span) != HllHash.Own)
            ?? Nil;
    }
}
