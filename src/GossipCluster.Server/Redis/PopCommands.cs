using System.Globalization;
using System.Text;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Redis;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>Pops from the first of several keys that has an element. The blocking ones wait until there is one.</summary>
internal static class PopCommands
{
    private const string Difference = "Pops like `LPOP` or `ZPOPMIN`, from one key at a time. In a transaction, it can have only one key.";

    // Timers cannot wait much longer, so a longer timeout means none.
    private const int SecondsMax = 4_000_000;

    private static readonly RedisReply Nothing = new Absent(IsArray: true);

    public static RedisCommand[] All =>
    [
        Blocking("LPOP"), Blocking("RPOP"), Blocking("ZPOPMIN"), Blocking("ZPOPMAX"),
        Command("LMPOP", -4, args => ReadCounted(args, isList: true, timeout: null)),
        Command("ZMPOP", -4, args => ReadCounted(args, isList: false, timeout: null)),
        Command("BLMPOP", -5, args => ReadCounted(args, isList: true, ReadTimeout(args))),
        Command("BZMPOP", -5, args => ReadCounted(args, isList: false, ReadTimeout(args))),
    ];

    private static RedisCommand Blocking(string name) =>
        Command("B" + name, -3, args => new Pop(name, args.Next(args.Left - 1), Count: null, ReadTimeout(args))) with { Keys = (1, -2, 1) };

    private static RedisCommand Command(string name, int arity, Func<Arguments, Pop> read) => new(name, arity, Difference)
    {
        Admit = client => client.Require(Access.Write, client.Bucket),
        Run = (client, args) => RunAsync(client, read(args)),
        Plan = args => read(args) is { Keys: [var key] } pop
            ? new CommandPlan([pop.CallOn(key)], calls => pop.ReplyOf(key, calls[0].Reply))
            : throw new RedisCommandException("CROSSSLOT In a transaction, a pop can have only one key."),
    };

    private static TimeSpan ReadTimeout(Arguments args) => RedisText.RealOf(args.Next().Span) switch
    {
        null => throw new RedisCommandException("ERR timeout is not a float or out of range"),
        < 0 => throw new RedisCommandException("ERR timeout is negative"),
        0 or > SecondsMax => Timeout.InfiniteTimeSpan,
        { } seconds => TimeSpan.FromSeconds(seconds),
    };

    private static Pop ReadCounted(Arguments args, bool isList, TimeSpan? timeout)
    {
        var keys = args.NextKeys();
        var name = (isList, args.NextWord()) switch
        {
            (true, "LEFT") => "LPOP",
            (true, "RIGHT") => "RPOP",
            (false, "MIN") => "ZPOPMIN",
            (false, "MAX") => "ZPOPMAX",
            _ => throw RedisCommandException.Syntax,
        };
        var count = args.Take("COUNT") ? args.NextPositive("count") : 1;
        args.End();
        return new Pop(name, keys, count, timeout);
    }

    private static async ValueTask<RedisReply?> RunAsync(RedisConnection client, Pop pop)
    {
        RedisLimits.Check(pop.Keys.Length, RedisLimits.PopKeysMax, "keys in a pop");
        using var timeout = new CancellationTokenSource(pop.Timeout ?? Timeout.InfiniteTimeSpan, client.Server.Clock);
        var taken = await TryAsync(client, pop, pop.Keys.Length == 1 ? pop.Keys : await FindAsync(client, pop, type => type != "none"));
        if (pop.Timeout is not null) taken ??= await WaitAsync(client, pop, timeout.Token);
        if (pop.Timeout is not null && client.Closed.IsCancellationRequested)
        {
            if (taken is not null) await client.RunAsync(CommandPlan.Of(pop.Undo(taken)));
            throw new OperationCanceledException(client.Closed);
        }

        return taken is var (key, elements) ? pop.ReplyOf(key, elements) : Nothing;
    }

    /// <summary>Only the wait is cancelled. A pop that has begun gets its reply, also after the timeout.</summary>
    private static async Task<Taken?> WaitAsync(RedisConnection client, Pop pop, CancellationToken timeout)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout, client.Closed, client.Server.Stopping);
        var (waiter, taken) = (client.Server.Waiters.Enter(client.Bucket, pop.Keys, pop.Type), default(Taken));
        try
        {
            client.Output.Flush();
            while (taken is null && await waiter.WaitAsync(end.Token))
            {
                var keys = await FindAsync(client, pop, type => type == pop.Type);
                if (!client.Closed.IsCancellationRequested) taken = await TryAsync(client, pop, keys);
            }
        }
        finally
        {
            client.Server.Waiters.Leave(waiter);
        }

        if (taken is null) client.Server.Stopping.ThrowIfCancellationRequested();
        return taken;
    }

    /// <summary>Reads the types of all keys at once, so that empty keys cost no decision.</summary>
    private static async Task<IEnumerable<ReadOnlyMemory<byte>>> FindAsync(RedisConnection client, Pop pop, Func<string, bool> isWanted)
    {
        var types = (Aggregate)await client.RunAsync(CommandPlan.Of<Status>(MultiKeyCommands.Each("TYPE", pop.Keys), all => Many(all)));
        return pop.Keys.Where((_, i) => isWanted(((Status)types.Items[i]).Text));
    }

    private static async Task<Taken?> TryAsync(RedisConnection client, Pop pop, IEnumerable<ReadOnlyMemory<byte>> keys)
    {
        foreach (var key in keys)
        {
            if (await client.RunAsync(CommandPlan.Of(pop.CallOn(key))) is Aggregate { Items.Count: > 0 } some) return new Taken(key, some);
        }

        return null;
    }

    private sealed record Taken(ReadOnlyMemory<byte> Key, Aggregate Elements);

    /// <summary>What a client asks for. The name is that of the pop on one key. Without a timeout, it does not block.</summary>
    private sealed record Pop(string Name, ReadOnlyMemory<byte>[] Keys, long? Count, TimeSpan? Timeout)
    {
        public string Type => IsList ? "list" : "zset";

        private bool IsList => Name is "LPOP" or "RPOP";

        public KeyCall CallOn(ReadOnlyMemory<byte> key) =>
            new(Name, key, Encoding.ASCII.GetBytes((Count ?? 1).ToString(CultureInfo.InvariantCulture)));

        public RedisReply ReplyOf(ReadOnlyMemory<byte> key, RedisReply popped) =>
            popped is not Aggregate { Items: [_, ..] items } ? popped as Failure ?? Nothing
            : Count is null ? Many([Of(key), .. items])
            : Many([Of(key), Many(IsList ? items : items.Chunk(2).Select(pair => Many(pair)))]);

        /// <summary>Puts elements back. In reverse order, each score comes before its member.</summary>
        public KeyCall Undo(Taken taken)
        {
            var words = taken.Elements.Items.Reverse().Select(KeyCall.WordOf);
            return IsList ? new($"{Name[0]}PUSH", taken.Key, [.. words]) : new("ZADD", taken.Key, ["NX"u8.ToArray(), .. words]);
        }
    }
}
