using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis.Streams;

/// <summary>The changes of one command to a consumer group. The key gets them in <see cref="Save"/>, each row at most once.</summary>
/// <remarks>Invariant: a pending entry has one consumer, which exists, lists its id, and counts it.</remarks>
internal sealed class GroupDraft(KeyDraft key, StoredGroup group)
{
    // The two items of a pending entry, without the names in them.
    private const int PendingBytes = 128;

    private readonly Dictionary<StreamId, Change<PendingRow>> _pending = [];
    private readonly Dictionary<ReadOnlyMemory<byte>, Change<ConsumerRow>> _consumers = new(ElementList.ByContent);
    private long _consumerCount = group.Row.ConsumerCount;
    private long? _storedBytes;
    private long _addedBytes;

    public GroupPosition Position { get; set; } = group.Row.Position;

    /// <summary>About how much the command has written and replied. It adds its replies itself.</summary>
    public long CommandBytes { get; set; }

    /// <summary>True if a further entry may become pending.</summary>
    public bool HasRoom => IsBelow(key.IsMemoryFull ? GroupLimits.BytesMaxIfFull : GroupLimits.BytesMax)
        || (IsListSmall && IsBelow(GroupLimits.BytesMaxForSmallLists));

    private bool IsListSmall =>
        group.Table.BytesBetween(group.Rows.Pending, group.Rows.AfterContents) + _addedBytes < GroupLimits.SmallListBytes;

    public PendingRow? FindPending(StreamId id) => PendingChange(id).After;

    /// <summary>Notes that a consumer is active, and creates it if it is new.</summary>
    public void See(ReadOnlyMemory<byte> name)
    {
        var change = ConsumerChange(name);
        change.After = change.After is { } known ? known with { SeenAt = key.Now } : AddConsumer(name);
    }

    /// <summary>Makes an entry pending for a consumer, and for no other.</summary>
    public void Assign(ReadOnlyMemory<byte> consumer, PendingEntry entry)
    {
        var change = PendingChange(entry.Id);
        if (change.After is { } earlier) Count(earlier.Consumer, -1);
        else if (!HasRoom) throw GroupLimits.NoRoom(key.IsMemoryFull);

        See(consumer);
        Count(consumer, 1);
        change.After = new PendingRow(consumer, entry);
    }

    /// <summary>Returns false if the entry was not pending.</summary>
    public bool Release(StreamId id)
    {
        var change = PendingChange(id);
        if (change.After is not { } pending) return false;

        Count(pending.Consumer, -1);
        change.After = null;
        return true;
    }

    public Sliced Save() => _addedBytes <= 0 || IsBelow(GroupLimits.ClaimedBytesMax)
        ? group.Table.Apply(ChangedRows())
        : throw GroupLimits.NoRoom(isMemoryFull: false);

    /// <summary>The size of the whole key is known without a search.</summary>
    private bool IsBelow(long bytes) =>
        key.View.Tree.ByteCount + _addedBytes < bytes || (_storedBytes ??= group.Table.ByteCount) + _addedBytes < bytes;

    private ConsumerRow AddConsumer(ReadOnlyMemory<byte> name)
    {
        GroupLimits.CheckName(name, "consumer");
        if (_consumerCount >= GroupLimits.ConsumersMax)
            throw new RedisCommandException($"ERR A group can have {GroupLimits.ConsumersMax} consumers. Use XGROUP DELCONSUMER.");

        key.Events?.Add("xgroup-createconsumer");
        _consumerCount++;
        _addedBytes += BytesWith(name) / 2;
        return new ConsumerRow(name, key.Now, PendingCount: 0);
    }

    private void Count(ReadOnlyMemory<byte> name, int difference)
    {
        var change = ConsumerChange(name);
        if (change.After is not { } consumer || consumer.PendingCount + difference < 0) throw GroupRows.Invalid;

        change.After = consumer with { PendingCount = consumer.PendingCount + difference };
        _addedBytes += difference * BytesWith(name);
        CommandBytes += BytesWith(name);
    }

    private int BytesWith(ReadOnlyMemory<byte> consumer) => PendingBytes + (2 * (group.Row.Name.Length + consumer.Length));

    private Change<PendingRow> PendingChange(StreamId id)
    {
        if (!_pending.TryGetValue(id, out var change)) _pending[id] = change = new(group.FindPending(id));
        return change;
    }

    private Change<ConsumerRow> ConsumerChange(ReadOnlyMemory<byte> name)
    {
        if (!_consumers.TryGetValue(name, out var change)) _consumers[name] = change = new(group.FindConsumer(name));
        return change;
    }

    private IEnumerable<(ReadOnlyMemory<byte> Row, bool IsAdded)> ChangedRows()
    {
        foreach (var (before, after) in Versions())
        {
            if (before.AsSpan().SequenceEqual(after)) continue;
            if (before is not null) yield return (before, false);
            if (after is not null) yield return (after, true);
        }
    }

    private IEnumerable<(byte[]? Before, byte[]? After)> Versions()
    {
        if (Position != group.Row.Position || _consumerCount != group.Row.ConsumerCount)
            yield return (GroupRows.Write(group.Row), GroupRows.Write(new GroupRow(group.Row.Name, Position, _consumerCount)));

        foreach (var change in _consumers.Values) yield return change.As(group.Rows.Write);
        foreach (var change in _pending.Values)
        {
            yield return change.As(group.Rows.Write);
            yield return change.As(row => group.Rows.OwnedKey(row.Consumer, row.Entry.Id));
        }
    }

    /// <summary>Two versions of a row. Null stands for none.</summary>
    private sealed class Change<T>(T? before)
        where T : class
    {
        private readonly T? _before = before;

        public T? After { get; set; } = before;

        public (byte[]?, byte[]?) As(Func<T, byte[]> write) =>
            (_before is null ? null : write(_before), After is null ? null : write(After));
    }
}
