using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis.Streams;

/// <summary>Reads one consumer group, as it was when the command began.</summary>
internal sealed class StoredGroup(KeyDraft key, GroupRow row)
{
    private static readonly Comparer<ConsumerRow> ConsumersByName =
        Comparer<ConsumerRow>.Create((x, y) => x.Name.Span.SequenceCompareTo(y.Name.Span));

    private static readonly Comparer<GroupRow> GroupsByName =
        Comparer<GroupRow>.Create((x, y) => x.Name.Span.SequenceCompareTo(y.Name.Span));

    public GroupRow Row => row;

    public GroupRows Rows { get; } = new(row.Name);

    public GroupTable Table { get; } = new(key);

    public PendingRow? LastPending => Table.FindLast(Rows.Pending) is { } last ? Rows.ReadPending(last) : null;

    /// <summary>Null if the key or the group is missing.</summary>
    public static StoredGroup? Find(KeyDraft key, ReadOnlyMemory<byte> name)
    {
        var rows = new GroupTable(key).Scan(GroupRows.GroupKey(name)).Take(2).ToList();
        if (rows.Count == 0 || !key.Exists) return null;

        // A worker can create the group while an import writes it in parts. With two positions, it would deliver each entry twice.
        return rows is [var only] ? new StoredGroup(key, GroupRows.ReadGroup(only)) : throw GroupRows.Invalid;
    }

    /// <summary>All groups of a stream, ordered by name.</summary>
    public static async Sliced<List<StoredGroup>> AllOf(KeyDraft key)
    {
        var rows = await key.Slicer.ToList(new GroupTable(key).Scan(GroupRows.Groups).Select(GroupRows.ReadGroup));
        await key.Slicer.Sort(rows, GroupsByName);
        return rows.ConvertAll(group => new StoredGroup(key, group));
    }

    /// <summary>The group does not store this sum, which would be one more write for each XACK.</summary>
    public static long PendingCountOf(List<ConsumerRow> consumers) => consumers.Sum(consumer => consumer.PendingCount);

    /// <summary>Ordered by name.</summary>
    public async Sliced<List<ConsumerRow>> Consumers()
    {
        var consumers = await key.Slicer.ToList(Table.Scan(Rows.Consumers).Select(Rows.ReadConsumer));
        await key.Slicer.Sort(consumers, ConsumersByName);
        return consumers;
    }

    public ConsumerRow? FindConsumer(ReadOnlyMemory<byte> name) =>
        Table.Find(Rows.ConsumerKey(name)) is { } found ? Rows.ReadConsumer(found) : null;

    public PendingRow? FindPending(StreamId id) => Table.Find(Rows.PendingKey(id)) is { } found ? Rows.ReadPending(found) : null;

    public IEnumerable<PendingRow> Pending(StreamId from = default) =>
        Table.Scan(Rows.Pending, Rows.PendingKey(from)).Select(Rows.ReadPending);

    public IEnumerable<PendingRow> PendingOf(ReadOnlyMemory<byte> consumer, StreamId from = default)
    {
        var prefix = Rows.OwnedBy(consumer);
        return Table.Scan(prefix, Rows.OwnedKey(consumer, from))
            .Select(owned => FindPending(GroupRows.IdOf(owned.Span[prefix.Length..])) ?? throw GroupRows.Invalid);
    }

    /// <summary>Milliseconds since a stored time. That can be in the future, if the clock of an earlier proposer was ahead.</summary>
    public long IdleSince(long time) => Math.Max(0, key.Now - time);
}
