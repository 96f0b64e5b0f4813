using System.Collections.Immutable;
using System.IO.Hashing;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Redis.Notifications;

namespace GossipCluster.Redis;

/// <summary>A key while commands run on it. A command reads what it needs, and then applies one operation of the kernel, so an error leaves nothing half done.</summary>
internal sealed class KeyDraft(ReplicaTable table, MemberIndexes indexes) : ICommandScope
{
    public const string Unreachable = "No node that has this key is reachable. Nothing was changed.";

    private Key _key;
    private OperationSequence? _steps;
    private KeyView? _view;
    private MemberIndex? _index;
    private DateTimeOffset _time;
    private bool _isWhole;
    private bool _isAtomic;
    private Action<OperationStager, double>? _stageOldShare;
    private ulong _random;

    public Key Key => _key;

    /// <summary>The replica, without staged changes. Only <see cref="KeySample"/> looks at its other keys.</summary>
    public required DurableState Durable { get; init; }

    /// <summary>Null if this node runs no scripts.</summary>
    public IScriptEngine? Scripts { get; init; }

    /// <summary>The arguments of the running command.</summary>
    public Arguments Args { get; } = new([]);

    /// <summary>In milliseconds since 1970 UTC.</summary>
    public long Now => _time.ToUnixTimeMilliseconds();

    public KeyView View => _view ??= new KeyView(_steps!.Tree, table, Now) { MayBeStream = _isAtomic };

    /// <summary>True for the staged state of the key, false for the durable one.</summary>
    public bool IsStaged => _steps is not null;

    public Slicer Slicer { get; private set; } = Slicer.Unlimited;

    public bool Exists => View.Type is not null;

    /// <summary>True while a command runs that is <see cref="KeyCommand.IsOnStream"/>.</summary>
    public bool WantsStream { get; set; }

    /// <summary>The bytes that commands have replied, rewritten or searched so far.</summary>
    public long Work { get; set; }

    public long Credit => 0;

    /// <inheritdoc cref="RunCommands.IsMemoryFull"/>
    public bool IsMemoryFull { get; private set; }

    /// <inheritdoc cref="RunCommands.FreeBytes"/>
    public long FreeBytes { get; private set; }

    /// <summary>The size of one reply.</summary>
    public long ReplyBytesMax { get; private set; }

    public RedisCommandException ReplyTooLarge => new($"ERR The reply exceeds {ReplyBytesMax} bytes. Read a part of the key.");

    /// <summary>The bytes that further replies may have. See <see cref="ReplyRoom"/>.</summary>
    public long Room { get; set; }

    /// <summary>True if a command has failed because this replica may have only a part of the key.</summary>
    public bool IsIncomplete { get; private set; }

    /// <summary>Null unless the write <see cref="WriteContext.NeedsMoreThanMajority"/>.</summary>
    public RemovalGuard? Guard { get; private set; }

    /// <summary>Null unless keyspace notifications report the writes to this key.</summary>
    public CommandEvents? Events { get; set; }

    /// <summary>True once a command of the request has a condition, such as <c>SET NX</c>, a script or the check of a WATCH.</summary>
    public bool HasCondition { get; set; }

    /// <summary>The time to live of new keys of the bucket type.</summary>
    public TimeSpan DefaultTimeToLive { get; private set; }

    /// <summary>Begins a request. Without <paramref name="steps"/>, the key can only be read.</summary>
    public KeyDraft Start(
        Key key, ItemTree tree, OperationSequence? steps, in WriteContext context, RunCommands run, Slicer slicer)
    {
        (_key, _steps, _time, _isWhole, Slicer) = (key, steps, context.Now, context.MayRemove, slicer);
        _isAtomic = key.IsAtomic;
        _stageOldShare = context.StageOldShare;
        ReplyBytesMax = run.ReplyBytesMax;
        IsMemoryFull = run.IsMemoryFull;
        FreeBytes = run.FreeBytes;
        Guard = context.NeedsMoreThanMajority && !run.OnlyReads ? new RemovalGuard() : null;
        DefaultTimeToLive = context.TimeToLive?.Default ?? TimeToLive.Never;
        return Restart(tree, run);
    }

    /// <summary>Goes back to the beginning of the request.</summary>
    public KeyDraft Restart(ItemTree tree, RunCommands run)
    {
        (Work, Room, IsIncomplete, _random) = (0, run.Room > 0 ? run.Room : long.MaxValue, false, run.Seed);
        _view = new KeyView(tree, table, Now) { MayBeStream = _isAtomic };
        HasCondition = false;
        Events?.All.Clear();
        if (Guard is not null) Guard = new RemovalGuard();
        return this;
    }

    /// <summary>Ends a request. Forgets its key and its arguments, which may be large.</summary>
    public KeyDraft Release()
    {
        _view = null;
        _index = null;
        Guard = null;
        Events = null;
        Args.Start([]);
        return this;
    }

    /// <summary>The key, which must have this type if it exists.</summary>
    public KeyView As(DataType type) => View.Type is not { } actual || (actual == type && View.IsStream == WantsStream)
        ? View
        : throw new RedisCommandException("WRONGTYPE Operation against a key holding the wrong kind of value");

    public ScoredMember? Find(DataType type, ReadOnlyMemory<byte> name) => As(type).Find(type, name);

    public async Sliced<ImmutableSortedSet<ScoredMember>> Members(DataType type)
    {
        _index = await MemberIndex.Of(type, As(type), _index ?? indexes.Find(_key, IsStaged), Slicer);
        indexes.Keep(_key, IsStaged, _index);
        return _index.Members;
    }

    /// <summary>The members, for a command that visits all of them.</summary>
    public Sliced<ImmutableSortedSet<ScoredMember>> Search(DataType type)
    {
        Work += View.Tree.ByteCount;
        return Members(type);
    }

    /// <summary>Builds a reply that may have many items. It throws if they are too large, so call it before the key changes.</summary>
    public async Sliced<RedisReply> Many(IEnumerable<RedisReply> items, ReplyShape shape = ReplyShape.List)
    {
        var bytes = 0L;
        return new RedisReply.Aggregate(await Slicer.ToList(items.Select(Count)), shape);

        RedisReply Count(RedisReply item)
        {
            if ((bytes += item.Size) <= ReplyBytesMax) return item;
            Work += bytes;
            throw ReplyTooLarge;
        }
    }

    /// <summary>The error for a limit of size. In an atomic bucket, it also stops the transaction or script.</summary>
    public Exception TooLarge(string message) => _isAtomic ? new ScriptAbortedException(message) : new RedisCommandException(message);

    /// <summary>Applies the last operation in slices. Otherwise the next use of <see cref="View"/> does it in one step.</summary>
    public Sliced Refresh() => _steps?.ApplyStep() ?? default;

    /// <summary>Throws on a fallback, which has only the writes that it got while no primary was reachable.</summary>
    public void RequireWholeKey()
    {
        IsIncomplete = !_isWhole;
        if (IsIncomplete) throw new RedisCommandException($"TRYAGAIN {Unreachable}");
    }

    /// <summary>A random number from 0 to <paramref name="count"/> - 1.</summary>
    public int Random(int count) => (int)((_random = XxHash3.HashToUInt64([], unchecked((long)_random))) % (ulong)count);

    /// <summary>Applies an operation to the whole key. Without a time to live, an existing key keeps its own.</summary>
    public async Sliced Apply(Operation operation, TimeSpan? timeToLive = null, bool fitsFullKey = false)
    {
        // A new value must not inherit the expiry of a deleted bitmap.
        if (timeToLive is null && _view is { HasOnlyLateBits: true }) timeToLive = DefaultTimeToLive;
        var step = new WriteContext(_time, TimeToLive: new TimeToLive(DefaultTimeToLive, timeToLive))
        {
            OmitsPresence = true,
            HasCondition = HasCondition && !_isAtomic,
            StageOldShare = _stageOldShare,
        };
        if (await _steps!.Add(operation, step, _view?.Notes, fitsFullKey) is { } error)
        {
            var isOfSize = error.Problem is OperationProblem.TooLarge or OperationProblem.BadField;
            throw isOfSize ? TooLarge($"ERR {error.Sentence}") : new RedisCommandException($"ERR {error.Sentence}");
        }

        _view = null;
    }

    /// <summary>Applies an operation to the collection in the key.</summary>
    public async Sliced Update(Operation operation)
    {
        // A map that was written over HTTP, or restored from a backup, would still exist when it is empty.
        var staysEmpty = As(operation.Type!.Value).Tree.AnyAt([KeyView.Root, ItemPath.Presence]);
        await Apply(new Operation.UpdateMap([new FieldUpdate(new FieldName(operation.Type.Value, KeyView.Value), operation)], []));
        if (!staysEmpty) return;
        await Refresh();
        if (!Exists) await Delete();
    }

    /// <summary>Deletes the key. Returns false if it did not exist.</summary>
    public async Sliced<bool> Delete()
    {
        var existed = Exists;
        if (existed || ValueReader.Exists(View.Tree, View.Notes)) await Apply(Operation.Delete.Instance);
        return existed;
    }
}
