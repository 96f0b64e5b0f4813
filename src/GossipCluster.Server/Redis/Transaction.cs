using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>The commands between MULTI and EXEC. Commands such as PUBLISH follow after all keys.</summary>
/// <remarks>The calls of each key are atomic. In an atomic database, all calls count as those of one key.</remarks>
internal sealed class Transaction(RedisConnection client)
{
    private const string Difference =
        "Atomic across keys only in an atomic database. "
        + "Commands without keys, such as `PUBLISH` and `CLIENT`, run after all commands with keys. "
        + "`AUTH`, `FLUSHALL`, `HELLO`, `SCRIPT`, `SELECT` and subscriptions are refused inside it. "
        + "The databases 0 to 15 also refuse the commands on all keys there (`DBSIZE`, `FLUSHDB`, `KEYS`, `RANDOMKEY`, `SCAN`), `LCS`, "
        + "and those that store a result in another key (`BITOP`, `GEOSEARCHSTORE`, `PFMERGE`, `SDIFFSTORE`, `SINTERSTORE`, "
        + "`SUNIONSTORE`, `ZDIFFSTORE`, `ZINTERSTORE`, `ZUNIONSTORE`; `GEORADIUS` and `GEORADIUSBYMEMBER` with `STORE` or `STOREDIST`).";

    private static readonly CommandPlan NotRun =
        CommandPlan.Of(new RedisReply.Failure("ERR A key of the transaction has failed, so this command did not run."));

    private readonly List<CommandPlan> _plans = [];
    private readonly List<(int Place, RedisCommand Command, Arguments Args)> _deferred = [];
    private readonly Dictionary<string, int> _countsByKey = new(StringComparer.Ordinal);
    private string? _firstKey;

    public static RedisCommand[] Commands =>
    [
        RedisCommand.Local("MULTI", 1, (client, _) => Begin(client), ClientState.InTransaction, Difference),
        RedisCommand.Local("DISCARD", 1, (client, _) => Discard(client), ClientState.InTransaction),
        new("EXEC", 1) { Run = (client, _) => End(client, "EXEC").RunAsync(), AlsoRuns = ClientState.InTransaction | ClientState.Loading },
        .. Watch.Commands,
    ];

    public bool HasFailed { get; set; }

    public int Count => _plans.Count;

    /// <summary>The size of its commands.</summary>
    public long Bytes { get; private set; }

    private Watch? Watched { get; set; } = client.Watched;

    public void Add(RedisCommand command, Arguments args, long bytes)
    {
        RedisLimits.Check(Bytes + bytes, RedisLimits.CommandBytesMax, "bytes in a transaction");
        command.Admit?.Invoke(client);
        if (client.LastSubcommand == "client|reply")
            throw new RedisCommandException("ERR CLIENT is refused with REPLY in a transaction. Send it before MULTI or after EXEC.");

        var plan = command.HasPlan ? PlanOf(command, args) : NotRun;
        if (plan.Calls.Length > 0) Admit(plan);
        var key = plan.Calls.FirstOrDefault()?.Key ?? string.Empty;
        var count = _countsByKey.GetValueOrDefault(key) + 1;
        var countMax = client.IsAtomic ? RedisLimits.AtomicTransactionCommandsMax : RedisLimits.TransactionCommandsMax;
        RedisLimits.Check(count, countMax, "commands in a transaction");
        if (!command.HasPlan) _deferred.Add((_plans.Count, command, args));
        _plans.Add(plan);
        (_countsByKey[key], Bytes) = (count, Bytes + bytes);
    }

    /// <summary>The error for a command that takes several steps, or changes the connection.</summary>
    public static RedisCommandException Refusal(string command)
    {
        var remedy = AtomicCommands.All[command].HasPlan ? $" {ScriptRefusals.Remedy}" : string.Empty;
        return new($"ERR {command} is refused in a transaction. Send it before MULTI or after EXEC.{remedy}");
    }

    /// <summary>An EXEC with arguments ends the transaction, as in Redis.</summary>
    public static RedisCommandException AbortForArguments(RedisConnection client)
    {
        (client.Transaction, client.Watched) = (null, null);
        return new RedisCommandException("EXECABORT Transaction discarded because of: wrong number of arguments for 'exec' command");
    }

    private static RedisReply Begin(RedisConnection client)
    {
        if (client.Transaction is not null) throw new RedisCommandException("ERR MULTI calls can not be nested");
        client.Transaction = new Transaction(client);
        return RedisReply.Ok;
    }

    private static RedisReply Discard(RedisConnection client)
    {
        End(client, "DISCARD");
        return RedisReply.Ok;
    }

    private static Transaction End(RedisConnection client, string command)
    {
        var transaction = client.Transaction ?? throw new RedisCommandException($"ERR {command} without MULTI");
        (client.Transaction, client.Watched) = (null, null);
        return transaction;
    }

    /// <summary>False if Redis would have run the command. The rest of the transaction must not run without it.</summary>
    private static bool IsAboutArguments(string error) => error.StartsWith("ERR ", StringComparison.Ordinal)
        && !error.StartsWith("ERR Too many ", StringComparison.Ordinal) && !error.Contains(" is refused ", StringComparison.Ordinal);

    /// <summary>Redis reads the arguments only in EXEC. An error in them is one of its replies, and the other commands run.</summary>
    private CommandPlan PlanOf(RedisCommand command, Arguments args)
    {
        try
        {
            return command.PlanOf(client, args);
        }
        catch (RedisCommandException error) when (IsAboutArguments(error.Message))
        {
            return CommandPlan.Of(new RedisReply.Failure(error.Message));
        }
    }

    private void Admit(CommandPlan plan)
    {
        client.Require(plan.Access, client.Bucket);
        if (Watched is { Error: null }) Watched.RequireOnly(client.Bucket, plan.Calls.Select(call => call.Key));
        _firstKey ??= plan.Calls[0].Key;
        if (Array.Exists(plan.Calls, call => call.Key != _firstKey) && client.Server.Keyspace.RefusesMultiKey(client.Bucket))
        {
            throw new RedisCommandException("CROSSSLOT A transaction on several keys would not be atomic. "
                + $"Put the values into one hash, or send a pipeline without MULTI. {ScriptRefusals.Remedy}");
        }

        foreach (var call in plan.Calls) call.IsInTransaction = true;
    }

    private async ValueTask<RedisReply?> RunAsync()
    {
        if (HasFailed) throw new RedisCommandException("EXECABORT Transaction discarded because of previous errors.");
        if (Watched?.IsUnrelatedTo(_firstKey) == true) Watched = null;
        if (Watched?.Error is { } error) throw new RedisCommandException($"EXECABORT Transaction discarded because WATCH failed: {error}");
        if (Watched is { HasChanged: true }) return KeyVersion.Changed;
        var queued = _plans.SelectMany(plan => plan.Calls);
        KeyCall[] checks = [.. Watched?.ToChecks() ?? []];
        var whole = new CommandPlan([.. checks, .. queued], calls => Combine(calls, checks)) { IsComposite = true };
        var reply = await client.RunAsync(whole, Watched?.Bucket);
        if (_deferred.Count == 0 || reply is not RedisReply.Aggregate all || Array.Exists(whole.Calls, call => !call.HasRun)) return reply;
        RedisReply[] replies = [.. all.Items];
        foreach (var (place, command, args) in _deferred) replies[place] = (await client.ReplyOfAsync(command, args))!;
        return RedisReply.Many(replies);
    }

    /// <summary>One error stands for the whole transaction only if all its keys have that error.</summary>
    private RedisReply Combine(KeyCall[] calls, KeyCall[] checks)
    {
        if (calls.Length > 0 && Array.TrueForAll(calls, call => !call.HasRun && call.Reply == calls[0].Reply)) return calls[0].Reply;
        if (Array.Exists(checks, check => check.Reply == KeyVersion.Changed)) return KeyVersion.Changed;
        return RedisReply.Many(_plans.Select(plan => CommandPlan.WithoutRetry(plan.Reply())));
    }
}
