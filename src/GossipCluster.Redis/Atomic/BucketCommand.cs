using System.Collections.Frozen;
using GossipCluster.Core.Slicing;
using GossipCluster.Redis.Atomic.Streams;

namespace GossipCluster.Redis.Atomic;

/// <summary>A Redis command as an atomic bucket runs it: with all its keys, on the node that decides.</summary>
public sealed class BucketCommand
{
    private readonly Func<DatabaseDraft, Arguments, Sliced<RedisReply>> _run;

    internal BucketCommand(string name, int arity, KeyUse use, Func<DatabaseDraft, Arguments, Sliced<RedisReply>> run)
    {
        Name = name;
        Arity = arity;
        Use = use;
        Grows = use == KeyUse.Write;
        _run = run;
    }

    /// <summary>All commands by name, in any case. Names with a dot are not for clients.</summary>
    public static FrozenDictionary<string, BucketCommand> All { get; } =
        new[] { MoveCommands.All, CopyCommands.All, WaitCommands.All, WatchCommands.All, ScanCommands.All, SortByCommands.All }
            .SelectMany(group => group)
            .Concat(PendingMoveCommands.All)
            .Concat(StreamRead.Commands)
            .Concat(StreamSubcommands.All)
            .Concat(BucketScript.Commands)
            .Append(RandomKeyCommand.Command)
            .Concat(PlannedCommand.All.Select(Of))
            .UnionBy(KeyCommand.All.Values.Select(Of), command => command.Name, StringComparer.Ordinal)
            .ToFrozenDictionary(command => command.Name, StringComparer.OrdinalIgnoreCase);

    /// <summary>The name in capitals.</summary>
    public string Name { get; }

    /// <inheritdoc cref="KeyCommand.Arity"/>
    public int Arity { get; }

    /// <summary>The most that it does with a key.</summary>
    public KeyUse Use { get; }

    /// <inheritdoc cref="KeyCommand.Grows"/>
    public bool Grows { get; internal init; }

    /// <summary>Which words are keys, for COMMAND. -1 is the last word.</summary>
    public (int First, int Last, int Step) Keys { get; internal init; }

    /// <inheritdoc cref="KeyCommand.Difference"/>
    public string? Difference { get; internal init; }

    /// <summary>For a command that can block: reads from its arguments what it waits for, which is null if it does not.</summary>
    public Func<Arguments, Blocking?>? BlockingOf { get; internal init; }

    /// <summary>False for a part of other commands.</summary>
    public bool IsForClients => !Name.Contains('.', StringComparison.Ordinal);

    /// <summary>As in Redis 7.0, scripts do not have the commands whose purpose is to block.</summary>
    public bool IsForScripts => IsForClients && (BlockingOf is null || BlocksByOption);

    /// <summary>True if it blocks only when an option says so.</summary>
    internal bool BlocksByOption { get; init; }

    /// <summary>Runs the command without blocking. An error is its reply, and leaves nothing half done.</summary>
    internal async Sliced<RedisReply> Answer(DatabaseDraft bucket, Arguments args)
    {
        bucket.Footprint?.Begin(this);
        var before = bucket.Drafts.Savepoint;
        RedisReply reply;
        try
        {
            args.CheckArity(Arity);
            reply = await _run(bucket, args);
        }
        catch (RedisCommandException error)
        {
            reply = new RedisReply.Failure(error.Message);
        }

        if (reply is RedisReply.Failure) await bucket.Draft.RollBack(before);
        else if (WatchCommands.AlwaysChanges(Name)) await WatchCommands.NoteChange(bucket, args.Words[1]);
        if (bucket.Drafts.Events.Count > before.EventCount) BucketEvents.Rewrite(bucket, Name, args, before.EventCount);
        return reply;
    }

    private static BucketCommand Of(KeyCommand command) =>
        new(command.Name, command.Arity, command.Use, (bucket, args) => bucket.Try(new KeyStep(command, args.Next(), args.Rest())))
        {
            Grows = command.Grows,
            Keys = (1, 1, 1),
            Difference = command.Difference,
        };

    private static BucketCommand Of(PlannedCommand command) =>
        new(command.Name, command.Arity, command.Use, (bucket, args) => Run(bucket, command.Plan(args))) { Keys = command.Keys };

    private static async Sliced<RedisReply> Run(DatabaseDraft bucket, KeyPlan plan)
    {
        var replies = new RedisReply[plan.Steps.Count];
        for (var i = 0; i < replies.Length; i++) replies[i] = await bucket.Try(plan.Steps[i]);

        if (plan.WorkOf is { } workOf) bucket.Spend(workOf(replies));
        var reply = await plan.Combine(replies, bucket.Slicer);
        return plan.Then is null || reply is RedisReply.Failure ? reply : await Run(bucket, plan.Then(reply));
    }
}
