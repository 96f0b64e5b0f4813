using System.Buffers.Binary;
using System.Globalization;
using System.IO.Hashing;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Documents;
using GossipCluster.Core.Data.Indexes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Atomic;

/// <summary>Whether the voters have memory for a new hidden key, and whether the proposer has memory for a new index.</summary>
internal readonly record struct DraftRoom(bool ForKey, bool ForIndex);

/// <summary>An atomic bucket while one request runs on it. Each step is an ordinary operation on the draft of one key.</summary>
/// <remarks>The deltas of all steps go into one proposal, so they are chosen together or not at all (docs/design.md#0063).</remarks>
internal sealed class BucketDraft(Drafts drafts, Key bucket, WriteContext context, long freeBytes, Slicer slicer) : ICommandScope
{
    // The work of a step that reads and writes nothing.
    private const int StepBytes = 128;
    private const string Unchanged = "Nothing was changed.";

    private readonly BucketBudget _budget = new(drafts, freeBytes);
    private readonly HashSet<Key> _used = [];
    private readonly List<Key> _expired = [];
    private int _takenCount = drafts.Deltas.Count;

    public BucketRules Rules { get; } = BucketRules.In(drafts.Options);

    public required DraftRoom Room { get; init; }

    /// <summary>How long clients may repeat a request with an idempotency key.</summary>
    public required TimeSpan RetryWindow { get; init; }

    /// <summary>Whether the proposer can reach a node.</summary>
    public required Func<NodeName, bool> Reaches { get; init; }

    /// <summary>Finds an index of the bucket's type. It has only durable keys, and may be unbuilt. Null if it is unknown.</summary>
    public Func<string, ReplicaIndex?> IndexOf { get; init; } = _ => null;

    /// <summary>The indexes that the changes of this request must obey. They may be unbuilt.</summary>
    public IReadOnlyList<ReplicaIndex> UniqueIndexes { get; init; } = [];

    public Drafts Drafts => drafts;

    /// <summary>The key that stands for the bucket.</summary>
    public Key Key => bucket;

    public WriteContext Context => context;

    public IScriptEngine? Scripts => drafts.Options.Features.Find<IScriptEngine>();

    public long Now => context.Now.ToUnixTimeMilliseconds();

    public Slicer Slicer => slicer;

    public long Work
    {
        get => _budget.Work;
        set => _budget.Work = value;
    }

    public long Credit => _budget.Credit;

    /// <summary>The size of a reply to one step. Replies to a script stay on this node, so they can be larger.</summary>
    public long ReplyBytesMax { get; set; } = KeyCommand.ReplyBytesMax;

    /// <summary>The state of the random numbers.</summary>
    public ulong Seed { get; set; }

    /// <summary>The keys of which a command has found none ready; null if it need not wait.</summary>
    public IReadOnlyList<Key>? Awaited { get; set; }

    /// <summary>A further reason to end that wait. It is asked after each commit, so it must be cheap.</summary>
    public Func<bool>? HasNews { get; set; }

    /// <summary>True if the request has done nothing, because memory is short.</summary>
    public bool LacksMemory { get; set; }

    /// <summary>True if the request needs a unique index that is not built. It is then taken back.</summary>
    public bool LacksIndex { get; set; }

    /// <summary>Null unless the request of a tracking client runs.</summary>
    public BucketFootprint? Footprint { get; set; }

    public bool HasDeletedExpired => _expired.Count > 0;

    public int Random(int count)
    {
        Seed = XxHash3.HashToUInt64([], unchecked((long)Seed));
        return (int)(Seed % (ulong)count);
    }

    /// <summary>A name that no other request gets.</summary>
    public string RandomName() => string.Create(CultureInfo.InvariantCulture, $"{Random(int.MaxValue):x}.{Random(int.MaxValue):x}");

    /// <summary>The hidden key that exists while a key is watched and unchanged. See <see cref="WatchCommands"/>.</summary>
    public Key MarkOf(Key key) => HiddenKey('w', key.Hash);

    /// <summary>A key that no client can name. The letter says what it is for.</summary>
    public Key HiddenKey(char letter, ulong number)
    {
        Span<byte> name = stackalloc byte[1 + (2 * sizeof(ulong))];
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, number);
        name[0] = (byte)letter;
        Convert.TryToHexStringLower(bytes, name[1..], out _);
        return bucket.HiddenSibling(name);
    }

    /// <summary>Returns the keys that the request has changed, one for each call and change; null after the last.</summary>
    public Key? TakeChangedKey()
    {
        while (_takenCount < drafts.Deltas.Count)
        {
            var key = drafts.Deltas[_takenCount++].Key;
            if (!key.IsHidden) return drafts.NameOf(key);
        }

        return null;
    }

    /// <summary>The key with the name that a Redis client uses.</summary>
    public Key KeyOf(ReadOnlyMemory<byte> name)
    {
        var stored = RedisText.ToStored(name);
        var key = stored.Length <= Key.NameBytesMax
            ? bucket.AtomicSibling(stored.Span)
            : throw Stop($"The key has {stored.Length} bytes; at most {Key.NameBytesMax} are allowed.");
        Footprint?.Note(key);
        return key;
    }

    /// <inheritdoc cref="BucketBudget.Spend"/>
    public void Spend(long bytes) => _budget.Spend(bytes);

    /// <summary>Lets the rest of the request go through all data of the bucket: see <see cref="BucketBudget"/>.</summary>
    public void EarnWork() => _budget.Earns = true;

    /// <summary>The size of the items of a name.</summary>
    public int BytesOf(Key name) => drafts.BytesOf(drafts.HomeOf(name));

    /// <summary>The JSON of a key, with or without the changes of the draft. It is empty if the key has no document.</summary>
    public async Sliced<ReadOnlyMemory<byte>> ReadDocument(Key key, bool isDrafted = true)
    {
        var tree = isDrafted ? drafts.TreeOf(key) : drafts.Durable.TreeOf(key);
        if (tree.IsEmpty) return ReadOnlyMemory<byte>.Empty;

        if (tree.ByteCount <= slicer.SliceBytes)
        {
            var small = ValueReader.Read(tree, drafts.Table, Now) as DocumentValue;
            await slicer.Visit(tree.ByteCount);
            return small?.Json ?? default;
        }

        var walk = new ValueWalk(tree, drafts.Table, KeyNotes.Of(tree, drafts.Table, Now));
        await walk.Run(slicer);
        return ValueReader.ValueOf(walk.Value) is DocumentValue document ? document.Json : default;
    }

    /// <summary>Lets two names exchange their values, without a copy.</summary>
    public async Sliced Swap(Key one, Key other)
    {
        var homeOfOne = drafts.HomeOf(one);
        var homeOfOther = drafts.HomeOf(other);
        await drafts.SetName(homeOfOne, other, slicer);
        if (Rules.SwapsNames) await drafts.SetName(homeOfOther, one, slicer);
        await Unmark(one);
        await Unmark(other);
        await DropAliasesAround(homeOfOne);
    }

    /// <summary>Runs a command on one key, and throws its error.</summary>
    public Sliced<RedisReply> Call(string command, ReadOnlyMemory<byte> key, params ReadOnlyMemory<byte>[] args) =>
        Call(KeyStep.Of(command, key, args));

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

        Spend(StepBytes + drafts.Workspaces.Find<CommandRunner>()!.LastWork + (staged.Delta?.Bytes.Length ?? 0));
        return staged.Replies![0];
    }

    /// <summary>Runs a command on any key of the bucket, without counting its work.</summary>
    public Sliced<StageResult> Run(KeyCommand command, Key key, IReadOnlyList<ReadOnlyMemory<byte>> args)
    {
        var seed = (ulong)Random(int.MaxValue);
        var commands = new RunCommands([[command.Word, .. args]], OnlyReads: false, R: 1, seed, IsAtomic: true)
        {
            ReplyBytesMax = ReplyBytesMax,
            IsMemoryFull = !Room.ForKey,
            FreeBytes = _budget.FreeBytes,
        };
        return Run(DataType.Map, key, commands, context, command.IsUnwatched);
    }

    /// <summary>Runs an operation on one key.</summary>
    public async Sliced<StageResult> Run(DataType type, Key key, Operation operation, WriteContext ofOperation, bool isUnwatched = false)
    {
        var before = drafts.Deltas.Count;
        var tree = drafts.TreeOf(key);
        var home = Aliases.NameOf(key, tree) == key ? key : drafts.HomeOf(key);
        if (!tree.IsEmpty && _used.Add(home))
        {
            _budget.NoteFirstUse(home);
            await drafts.DeleteIfExpired(home, Now, slicer);
            if (drafts.Deltas.Count > before) _expired.Add(home);
        }

        var staged = await drafts.Run(type, home, operation, ofOperation, slicer);
        if (drafts.Deltas.Count == before || key.IsHidden) return staged;

        if (!isUnwatched) await Unmark(key);
        if (home != key) await DropAliasesAround(home);
        return staged;
    }

    /// <summary>Takes back all changes since a savepoint. A key that has expired stays deleted, because the reply may show that.</summary>
    public async Sliced RollBack(Savepoint to)
    {
        drafts.Events.Truncate(to.EventCount);
        if (!Rules.RollsBack || to.DeltaCount == drafts.Deltas.Count) return;

        await drafts.RollBack(to, slicer);
        Work += drafts.Deltas.Sum(delta => (long)StepBytes + delta.Bytes.Length);
        foreach (var key in _expired) await drafts.DeleteIfExpired(key, Now, slicer);
    }

    /// <summary>The result of a request that began at a savepoint. Its delta only shows whether it has changed anything.</summary>
    public StageResult ResultSince(Savepoint start, OperationResult? result, OperationError? error) =>
        new(drafts.Deltas.Count > start.DeltaCount ? drafts.Deltas[^1] : null, error, Missing: null) { Result = result };

    /// <summary>Redis has no such limits, so its clients expect no error that leaves half of a transaction.</summary>
    private static ScriptAbortedException Stop(string sentence) =>
        new(sentence.EndsWith(Unchanged, StringComparison.Ordinal) ? $"ERR {sentence}" : $"ERR {sentence.TrimEnd('.')}. {Unchanged}");

    /// <summary>Two keys without a value that follow each other in a cycle need only one alias. So cycles stay short.</summary>
    private async Sliced DropAliasesAround(Key start)
    {
        foreach (var key in Aliases.CycleOf(start, drafts.TreeOf).ToList())
        {
            var before = drafts.HomeOf(key);
            if (before == key || drafts.HasValue(key) || drafts.HasValue(before)) continue;

            await drafts.SetName(before, drafts.NameOf(key), slicer);
            await drafts.SetName(key, key, slicer);
        }
    }

    private async Sliced Unmark(Key key)
    {
        var mark = MarkOf(key);
        if (drafts.BytesOf(mark) > 0) await Run(KeyCommand.All["DEL"], mark, []);
    }
}
