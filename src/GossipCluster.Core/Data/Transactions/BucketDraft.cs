using System.Buffers.Binary;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Transactions;

/// <summary>Whether the voters have memory for a new hidden key, and whether the proposer has memory for a new index.</summary>
public readonly record struct DraftRoom(bool ForKey, bool ForIndex);

/// <summary>An atomic bucket while one request runs on it. Each step is an ordinary operation on the draft of one key.</summary>
/// <remarks>
/// The deltas of all steps go into one proposal, so they are chosen together or not at all (docs/design.md#transactions).
/// </remarks>
public sealed class BucketDraft(Drafts drafts, Key bucket, WriteContext context, long freeBytes, Slicer slicer)
{
    /// <summary>The most bytes that one request may read and write.</summary>
    public const long WorkBytesMax = 32 << 20;

    /// <summary>The work of a step that reads and writes nothing.</summary>
    public const int StepBytes = 128;

    private static readonly FeatureList<object> NoFeatures = new();

    private readonly HashSet<Key> _used = [];
    private readonly List<Key> _expired = [];

    /// <summary>The rules that the replica follows.</summary>
    public BucketRules Rules { get; } = BucketRules.In(drafts.Options);

    /// <inheritdoc cref="DraftRoom"/>
    public required DraftRoom Room { get; init; }

    /// <summary>How long clients may repeat a request with an idempotency key.</summary>
    public required TimeSpan RetryWindow { get; init; }

    /// <summary>Whether the proposer can reach a node.</summary>
    public required Func<NodeName, bool> Reaches { get; init; }

    /// <summary>What the changes of this request must obey; null if there is nothing.</summary>
    public IConstraint? Constraint { get; set; }

    /// <summary>Where the request has begun.</summary>
    public Savepoint Start { get; } = drafts.Savepoint;

    /// <summary>What features keep until the request ends.</summary>
    public FeatureList<object> Features { get; set; } = NoFeatures;

    /// <summary>Is called with each key that has items, when the request first uses it.</summary>
    public Action<Key>? OnFirstUse { get; set; }

    /// <summary>The memory that the changes may take until they are written.</summary>
    public long FreeBytes => freeBytes;

    /// <summary>The changes of this request, and of the earlier ones in its proposal.</summary>
    public Drafts Drafts => drafts;

    /// <summary>The key that stands for the bucket.</summary>
    public Key Key => bucket;

    /// <summary>What holds for all writes of the request.</summary>
    public WriteContext Context => context;

    /// <summary>The time of the request, in milliseconds since 1970 UTC.</summary>
    public long Now => context.Now.ToUnixTimeMilliseconds();

    /// <summary>Pauses long steps.</summary>
    public Slicer Slicer => slicer;

    /// <summary>The bytes that the request has read, written or searched so far.</summary>
    public long Work { get; set; }

    /// <summary>The keys of which the request has found none ready; null if it need not wait.</summary>
    public IReadOnlyList<Key>? Awaited { get; set; }

    /// <summary>A further reason to end that wait. It is asked after each commit, so it must be cheap.</summary>
    public Func<bool>? HasNews { get; set; }

    /// <summary>True if the request has done nothing, because memory is short.</summary>
    public bool LacksMemory { get; set; }

    /// <summary>True if the request needs a unique index that is not built. It is then taken back.</summary>
    public bool LacksIndex { get; set; }

    /// <summary>True if the request has deleted a key because it had expired.</summary>
    public bool HasDeletedExpired => _expired.Count > 0;

    /// <summary>The hidden key that exists while a key is watched and unchanged.</summary>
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

    /// <summary>The size of the items of a name.</summary>
    public int BytesOf(Key name) => drafts.BytesOf(drafts.HomeOf(name));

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

    /// <summary>Runs an operation on one key.</summary>
    public async Sliced<StageResult> Run(DataType type, Key key, Operation operation, WriteContext ofOperation, bool isUnwatched = false)
    {
        var before = drafts.Deltas.Count;
        var home = await Use(key);
        var staged = await drafts.Run(type, home, operation, ofOperation, slicer);
        if (drafts.Deltas.Count == before || key.IsHidden) return staged;

        if (!isUnwatched) await Unmark(key);
        if (home != key) await DropAliasesAround(home);
        return staged;
    }

    /// <summary>Returns the key that has the value of a name. Its first use deletes it if it has expired.</summary>
    internal async Sliced<Key> Use(Key name)
    {
        var entry = drafts.EntryOf(name);
        var home = Aliases.NameOf(name, entry.InMemory) == name ? name : drafts.HomeOf(name);
        if (entry.IsEmpty || !_used.Add(home)) return home;

        await drafts.Load(home, slicer);
        var before = drafts.Deltas.Count;
        OnFirstUse?.Invoke(home);
        await drafts.DeleteIfExpired(home, Now, slicer);
        if (drafts.Deltas.Count > before) _expired.Add(home);
        return home;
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

    private Sliced Unmark(Key key) => HiddenMap.Delete(this, MarkOf(key));
}
