using System.Globalization;
using System.IO.Hashing;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis.Atomic;

/// <summary>An atomic bucket as a Redis database, while one request runs on it. It translates commands into steps of a draft.</summary>
internal sealed class DatabaseDraft(BucketDraft draft) : ICommandScope
{
    private const string Unchanged = "Nothing was changed.";

    private readonly BucketBudget _budget = new(draft);
    private int _takenCount = draft.Start.DeltaCount;

    /// <summary>The size of a reply to one step. Replies to a script stay on this node, so they can be larger.</summary>
    public long ReplyBytesMax { get; set; } = KeyCommand.ReplyBytesMax;

    /// <summary>The state of the random numbers.</summary>
    public ulong Seed { get; set; }

    /// <summary>Null unless the request of a tracking client runs.</summary>
    public BucketFootprint? Footprint { get; set; }

    public BucketDraft Draft => draft;

    public Drafts Drafts => draft.Drafts;

    /// <inheritdoc cref="BucketDraft.Key"/>
    public Key Key => draft.Key;

    public SessionRules Rules => Drafts.Options.Features.Find<SessionRules>() ?? SessionRules.Standard;

    public IScriptEngine? Scripts => Drafts.Options.Features.Find<IScriptEngine>();

    public long Now => draft.Now;

    public Slicer Slicer => draft.Slicer;

    public long Work
    {
        get => draft.Work;
        set => draft.Work = value;
    }

    public long Credit => _budget.Credit;

    /// <summary>The same one during a whole request.</summary>
    public static DatabaseDraft Of(BucketDraft draft)
    {
        if (draft.Features.Find<DatabaseDraft>() is { } known) return known;

        var database = new DatabaseDraft(draft);
        draft.Features = draft.Features.With(database);
        return database;
    }

    public int Random(int count)
    {
        Seed = XxHash3.HashToUInt64([], unchecked((long)Seed));
        return (int)(Seed % (ulong)count);
    }

    /// <summary>A name that no other request gets.</summary>
    public string RandomName() => string.Create(CultureInfo.InvariantCulture, $"{Random(int.MaxValue):x}.{Random(int.MaxValue):x}");

    /// <summary>Returns the keys that the request has changed, one for each call and change; null after the last.</summary>
    public Key? TakeChangedKey()
    {
        while (_takenCount < Drafts.Deltas.Count)
        {
            var key = Drafts.Deltas[_takenCount++].Key;
            if (!key.IsHidden) return Drafts.NameOf(key);
        }

        return null;
    }

    /// <summary>The key with the name that a Redis client uses.</summary>
    public Key KeyOf(ReadOnlyMemory<byte> name)
    {
        var stored = RedisText.ToStored(name);
        var key = stored.Length <= Key.NameBytesMax
            ? Key.AtomicSibling(stored.Span)
            : throw Stop($"The key has {stored.Length} bytes; at most {Key.NameBytesMax} are allowed.");
        Footprint?.Note(key);
        return key;
    }

    /// <inheritdoc cref="BucketBudget.Spend"/>
    public void Spend(long bytes) => _budget.Spend(bytes);

    /// <summary>Lets the rest of the request go through all data of the bucket: see <see cref="BucketBudget"/>.</summary>
    public void EarnWork() => draft.OnFirstUse ??= _budget.NoteFirstUse;

    /// <summary>Runs a command on one key, and throws its error.</summary>
    public Sliced<RedisReply> Call(string command, ReadOnlyMemory<byte> key, params ReadOnlyMemory<byte>[] args) =>
        Call(KeyStep.Of(command, key, args));

    /// <summary>Runs a command that holds its arguments, and throws its error.</summary>
    public Sliced<RedisReply> Call(KeyCommand command, ReadOnlyMemory<byte> key) => Call(new KeyStep(command, key, []));

    /// <inheritdoc cref="Call(string, ReadOnlyMemory{byte}, ReadOnlyMemory{byte}[])"/>
    public async Sliced<RedisReply> Call(KeyStep step)
    {
        var reply = await Try(step);
        return reply is RedisReply.Failure failure ? throw new RedisCommandException(failure.Text) : reply;
    }

    /// <summary>Runs a command on one key. An error is its reply.</summary>
    public async Sliced<RedisReply> Try(KeyStep step)
    {
        var staged = await Run(step.Command, KeyOf(step.Key), step.Args);
        if (staged.Error is { Problem: OperationProblem.TooLarge } limit) throw Stop(limit.Sentence);
        if (staged.Error is { } error) return new RedisReply.Failure($"ERR {error.Sentence}");

        Spend(BucketDraft.StepBytes + Drafts.Workspaces.Find<CommandRunner>()!.LastWork + (staged.Delta?.Bytes.Length ?? 0));
        return staged.Replies![0];
    }

    /// <summary>Runs a command on any key of the bucket, without counting its work.</summary>
    public Sliced<StageResult> Run(KeyCommand command, Key key, IReadOnlyList<ReadOnlyMemory<byte>> args)
    {
        var seed = (ulong)Random(int.MaxValue);
        var commands = new RunCommands([[command.Word, .. args]], OnlyReads: false, R: 1, seed, IsAtomic: true)
        {
            Step = command,
            ReplyBytesMax = ReplyBytesMax,
            IsMemoryFull = !draft.Room.ForKey,
            FreeBytes = draft.FreeBytes,
        };
        return draft.Run(DataType.Map, key, commands, draft.Context, command.IsUnwatched);
    }

    /// <summary>Redis has no such limits, so its clients expect no error that leaves half of a transaction.</summary>
    private static ScriptAbortedException Stop(string sentence) =>
        new(sentence.EndsWith(Unchanged, StringComparison.Ordinal) ? $"ERR {sentence}" : $"ERR {sentence.TrimEnd('.')}. {Unchanged}");
}
