using GossipCluster.Core.Data.Types;

namespace GossipCluster.Redis.Streams;

/// <summary>How far a consumer group has read.</summary>
/// <param name="LastId">The next entry to deliver is the first one after this id.</param>
/// <param name="EntriesRead">How many entries were ever added up to that id; null if deletes have made that unknown.</param>
public readonly record struct GroupPosition(StreamId LastId, long? EntriesRead);

/// <summary>An entry that was delivered and not acknowledged. The stream may have lost it since.</summary>
/// <param name="Id">The id of the entry.</param>
/// <param name="DeliveredAt">The last delivery, in milliseconds since 1970 UTC.</param>
/// <param name="Deliveries">How often it was delivered.</param>
public readonly record struct PendingEntry(StreamId Id, long DeliveredAt, long Deliveries)
{
    /// <summary>The count after one more delivery. A client can have set it to any number.</summary>
    internal long NextDelivery => Deliveries < long.MaxValue ? Deliveries + 1 : Deliveries;
}

/// <summary>A consumer of a group.</summary>
/// <param name="Name">Any bytes.</param>
/// <param name="SeenAt">When it last read or claimed, in milliseconds since 1970 UTC.</param>
/// <param name="Pending">In the order of their ids.</param>
public sealed record GroupConsumer(ReadOnlyMemory<byte> Name, long SeenAt, IReadOnlyList<PendingEntry> Pending);

/// <summary>A whole consumer group, for exports and imports. Commands read only the <see cref="GroupRows"/> that they need.</summary>
/// <param name="Name">Any bytes.</param>
/// <param name="Position">How far it has read.</param>
/// <param name="Consumers">Its consumers.</param>
public sealed record ConsumerGroup(ReadOnlyMemory<byte> Name, GroupPosition Position, IReadOnlyList<GroupConsumer> Consumers)
{
    /// <summary>The elements of the set in which a stream stores this group.</summary>
    public IEnumerable<byte[]> ToRows()
    {
        var rows = new GroupRows(Name);
        yield return GroupRows.Write(new GroupRow(Name, Position, Consumers.Count));
        foreach (var consumer in Consumers)
        {
            yield return rows.Write(new ConsumerRow(consumer.Name, consumer.SeenAt, consumer.Pending.Count));
            foreach (var entry in consumer.Pending)
            {
                yield return rows.Write(new PendingRow(consumer.Name, entry));
                yield return rows.OwnedKey(consumer.Name, entry.Id);
            }
        }
    }

    /// <summary>The reverse of <see cref="ToRows"/>, for the sorted rows of all groups. Null if one is invalid.</summary>
    internal static List<ConsumerGroup>? TryReadAll(IReadOnlyList<ReadOnlyMemory<byte>> sorted)
    {
        try
        {
            return [.. sorted.GroupBy(GroupRows.GroupOf, ElementList.ByContent).Select(rows => Of([.. rows]))];
        }
        catch (RedisCommandException)
        {
            return null;
        }
    }

    private static ConsumerGroup Of(ReadOnlyMemory<byte>[] all)
    {
        var group = GroupRows.ReadGroup(all[0]);
        var rows = new GroupRows(group.Name);
        var pending = Below(rows.Pending).Select(rows.ReadPending)
            .ToLookup(row => row.Consumer, row => row.Entry, ElementList.ByContent);
        var consumers = Below(rows.Consumers).Select(rows.ReadConsumer)
            .Select(row => new GroupConsumer(row.Name, row.SeenAt, [.. pending[row.Name]]));
        return new ConsumerGroup(group.Name, group.Position, [.. consumers]);

        IEnumerable<ReadOnlyMemory<byte>> Below(byte[] prefix) => all.Where(row => row.Span.StartsWith(prefix));
    }
}
