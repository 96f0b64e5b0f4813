using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Redis.Notifications;

namespace GossipCluster.Redis;

/// <summary>Runs the Redis commands of one replica, in order. One that fails does not stop the others, as in Redis.</summary>
internal sealed class CommandRunner(
    DurableState durable, DeltaBuilder delta, OperationStager stager, OperationLimits limits, IScriptEngine? scripts, KeyEnds ends)
    : IWorkspace
{
    // Other keys of the partition wait while commands run. See KeyDraft.Work.
    public const long PipelineWorkMax = 1 << 20;

    private readonly OperationSequence _steps = new(durable.Table, delta, stager, limits);
    private readonly MemberIndexes _indexes = new();

    // A request takes the draft, and returns it at its end. While a request is paused, others make their own.
    private KeyDraft? _idle;

    // Where the staged request began.
    private ItemTree _start;
    private DotSource _self;
    private KeyEvent? _expiry;

    /// <summary>The <see cref="KeyDraft.Work"/> of the commands that have ended last.</summary>
    public long LastWork { get; private set; }

    public static CommandRunner Of(LocalWrites writes) => writes.Workspace(static (durable, delta, stager) =>
        new CommandRunner(
            durable, delta, stager, durable.Options.Limits, durable.Options.Features.Find<IScriptEngine>(), new KeyEnds(durable)));

    /// <summary>Runs commands on the staged items of a key, and leaves their effect in the delta builder. One call at a time.</summary>
    public Sliced<StageResult> Stage(
        Key key, ItemTree tree, RunCommands run, in WriteContext context, DotSource self, Slicer slicer)
    {
        (_start, _self) = (tree, self);
        _steps.Start(key, tree, self, slicer);
        var draft = TakeDraft().Start(key, tree, _steps, context, run, slicer);
        if (ends.Sink?.WantsWrites(key) == true && !key.IsHidden) draft.Events = new CommandEvents(Aliases.NameOf(key, tree));

        // A fallback may lack a renewal of the key.
        _expiry = context.MayRemove ? ends.FreshExpiryOf(key, tree, draft.Now) : null;
        return Run(draft, run);
    }

    /// <summary>Runs commands that only read. Others fail. While it is paused, the replica may do anything, also other reads.</summary>
    public Sliced<StageResult> Read(Key key, ItemTree tree, RunCommands run, in WriteContext context, Slicer slicer) =>
        Run(TakeDraft().Start(key, tree, steps: null, context, run, slicer), run);

    /// <inheritdoc cref="OperationSequence.Release"/>
    public void Release()
    {
        _start = default;
        _steps.Release();
    }

    /// <inheritdoc cref="MemberIndexes.Sizes"/>
    public IEnumerable<(Key Key, long Bytes)> MeasureIndexes() => _indexes.Sizes;

    /// <summary>Frees the index of a key that was deleted.</summary>
    public void Forget(Key key) => _indexes.Drop(key);

    /// <inheritdoc cref="MemberIndexes.DropIdle"/>
    public void ForgetIdle(long now, Func<Key, ItemTree> treeOf) => _indexes.DropIdle(now, treeOf);

    private KeyDraft TakeDraft()
    {
        (var draft, _idle) = (_idle, null);
        return draft ?? new KeyDraft(durable.Table, _indexes) { Durable = durable, Scripts = scripts };
    }

    private async Sliced<StageResult> Run(KeyDraft key, RunCommands run, (int Place, RedisReply Reply)? aborted = null)
    {
        var first = run.Room > 0 ? 1 : 0;
        var (replies, count) = (new RedisReply[first + run.Commands.Count], 0);
        if (run.Room > 0) replies[count++] = RedisReply.Ok;
        while (count < replies.Length && key.Work <= (run.IsAtomic ? KeyCommand.ReplyBytesMax : PipelineWorkMax))
        {
            if (aborted?.Place == count)
            {
                replies[count++] = aborted.Value.Reply;
                break;
            }

            if (!run.IsAtomic && key.Guard?.Defers(run.Commands[count - first]) == true) break;
            await key.Slicer.Visit(Slicer.LookupBytes);
            RedisReply reply;
            try
            {
                try
                {
                    reply = await Run(key, run.Step, run.Commands[count - first], run.OnlyReads || !key.IsStaged);
                }
                catch (RedisCommandException failure)
                {
                    reply = failure.Reply;
                }

                if (!run.IsAtomic) key.Guard?.End([reply]);
                else if (count == replies.Length - 1) key.Guard?.End(replies.Take(count).Append(reply));
            }
            catch (ScriptAbortedException failure)
            {
                return await Undo(key, run, count, failure);
            }

            replies[count++] = reply;
            if (reply is RedisReply.RoomNeeded) break;
            while (ReferenceEquals(reply, KeyVersion.Changed) && count < replies.Length) replies[count++] = reply;
        }

        var error = run.IsAtomic ? RefuseTransaction(key, replies.AsSpan(0, count), isWhole: count == replies.Length) : null;
        if (error is null && key.IsStaged) await _steps.End();
        LastWork = key.Work;
        var events = EventsOf(key);
        _idle = key.Release();
        if (error is not null) return new StageResult { Error = error };
        return new StageResult { Result = new RedisReplies(count == replies.Length ? replies : replies[..count]) { Events = events } };
    }

    private List<KeyEvent>? EventsOf(KeyDraft key)
    {
        var writes = key.Events?.All;
        if (key.IsStaged && _expiry is { } expiry) return [expiry, .. writes ?? []];
        return writes is [] ? null : writes;
    }

    /// <summary>Discards what a script has changed. A transaction is refused; a pipeline runs again, and ends at the script.</summary>
    private Sliced<StageResult> Undo(KeyDraft key, RunCommands run, int place, ScriptAbortedException stop)
    {
        if (run.IsAtomic)
        {
            _idle = key.Release();
            return new StageResult { Error = stop.OfTransaction };
        }

        if (key.IsStaged) _steps.Start(key.Key, _start, _self, key.Slicer);
        return Run(key.Restart(key.IsStaged ? _start : key.View.Tree, run), run, (place, stop.Reply));
    }

    private static Sliced<RedisReply> Run(KeyDraft key, KeyCommand? step, IReadOnlyList<ReadOnlyMemory<byte>> words, bool onlyReads)
    {
        key.Args.Start(words);
        if ((step ?? RunCommands.CommandOf(words)) is not { } command || (onlyReads && command.Use != KeyUse.Read))
            throw new RedisCommandException($"ERR The node that has this key does not know '{key.Args.Name}'. {KeyCommand.Upgrade}");

        key.HasCondition |= command.Decides;
        return command.Run(key, key.Args);
    }

    private static OperationError? RefuseTransaction(KeyDraft key, ReadOnlySpan<RedisReply> replies, bool isWhole)
    {
        if (key.IsIncomplete) return new OperationError(OperationProblem.NeedsState, KeyDraft.Unreachable, DataType.Map);
        if (replies is [.., RedisReply.RoomNeeded last]) return OperationError.NeedsRoom(last.Bytes);
        return isWhole ? null : OperationError.TooLarge(
            $"The transaction reads or writes more than {KeyCommand.ReplyBytesMax} bytes. Nothing was changed.", DataType.Map);
    }
}
