using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Streams;

/// <summary>The subcommands of XGROUP, after their options were read.</summary>
internal static class GroupCommands
{
    // About the least size of the item of a row, without the names in it.
    private const int RowBytes = 48;

    public static KeyCommand Create(ReadOnlyMemory<byte> group, Start start) =>
        StreamCommands.GroupStep("XGROUP.CREATE", key => Create(key, group, start));

    public static KeyCommand SetPosition(ReadOnlyMemory<byte> group, Start start) =>
        StreamCommands.GroupStep("XGROUP.SETID", key => SetPosition(key, group, start));

    public static KeyCommand Destroy(ReadOnlyMemory<byte> group) => StreamCommands.GroupStep("XGROUP.DESTROY", key => Destroy(key, group));

    public static KeyCommand CreateConsumer(ReadOnlyMemory<byte> group, ReadOnlyMemory<byte> consumer) =>
        StreamCommands.GroupStep("XGROUP.CREATECONSUMER", key => CreateConsumer(key, GroupOf(key, group), consumer));

    public static KeyCommand DeleteConsumer(ReadOnlyMemory<byte> group, ReadOnlyMemory<byte> consumer) =>
        StreamCommands.GroupStep("XGROUP.DELCONSUMER", key => DeleteConsumer(key, GroupOf(key, group), consumer));

    /// <summary>Fails without the stream, or without a group that is named.</summary>
    public static KeyCommand Require(ReadOnlyMemory<byte>? group) => StreamCommands.ReadingStep("XGROUP", key => Require(key, group));

    /// <summary>Workers send this at each start, so an existing group is reported before any limit.</summary>
    private static async Sliced<RedisReply> Create(KeyDraft key, ReadOnlyMemory<byte> name, Start start)
    {
        RequireStream(key);
        var position = start.In(key, word => StreamId.Parse(word));
        if (StoredGroup.Find(key, name) is not null) throw new RedisCommandException("BUSYGROUP Consumer Group name already exists");
        if (key.IsMemoryFull) throw new RedisCommandException("OOM Memory is full, so no consumer group can be created.");
        GroupLimits.CheckName(name, "group");

        var table = new GroupTable(key);
        var count = table.Scan(GroupRows.Groups).Take(GroupLimits.GroupsMax).Count();
        if (count == GroupLimits.GroupsMax)
            throw new RedisCommandException($"ERR A stream can have {GroupLimits.GroupsMax} consumer groups. Use XGROUP DESTROY.");

        await key.Slicer.Visit(count * Slicer.LookupBytes);
        await table.Apply([(GroupRows.Write(new GroupRow(name, position, ConsumerCount: 0)), true)]);
        return Ok;
    }

    private static async Sliced<RedisReply> SetPosition(KeyDraft key, ReadOnlyMemory<byte> name, Start start)
    {
        var group = GroupOf(key, name);
        var draft = new GroupDraft(key, group) { Position = start.In(key, word => StreamId.ParseOrEnd(word)) };
        await draft.Save();
        return Ok;
    }

    private static async Sliced<RedisReply> Destroy(KeyDraft key, ReadOnlyMemory<byte> name)
    {
        RequireStream(key);
        var table = new GroupTable(key);
        var own = GroupRows.GroupKey(name);
        if (table.Find(own) is null) return Of(false);

        // The rows are not decoded, so that an invalid group can be destroyed too.
        var rows = new GroupRows(name);
        GroupLimits.CheckRemoval(key, table.BytesBetween(rows.Contents, rows.AfterContents) / (RowBytes + name.Length));
        await table.Apply(table.Scan(own).Concat(table.Scan(rows.Contents)).Select(row => (row, false)));
        return Of(true);
    }

    private static async Sliced<RedisReply> CreateConsumer(KeyDraft key, StoredGroup group, ReadOnlyMemory<byte> name)
    {
        if (group.FindConsumer(name) is not null) return Of(false);

        var draft = new GroupDraft(key, group);
        draft.See(name);
        await draft.Save();
        return Of(true);
    }

    private static async Sliced<RedisReply> DeleteConsumer(KeyDraft key, StoredGroup group, ReadOnlyMemory<byte> name)
    {
        if (group.FindConsumer(name) is not { } consumer) return Of(0);

        GroupLimits.CheckRemoval(key, 2 * consumer.PendingCount);
        await group.Table.Apply(ChangesWithout(group, consumer));
        return Of(consumer.PendingCount);
    }

    /// <summary>A <see cref="GroupDraft"/> would hold all pending entries of the consumer at once.</summary>
    private static IEnumerable<(ReadOnlyMemory<byte> Row, bool IsAdded)> ChangesWithout(StoredGroup group, ConsumerRow consumer)
    {
        yield return (GroupRows.Write(group.Row), false);
        yield return (GroupRows.Write(group.Row with { ConsumerCount = group.Row.ConsumerCount - 1 }), true);
        yield return (group.Rows.Write(consumer), false);
        foreach (var pending in group.PendingOf(consumer.Name))
        {
            yield return (group.Rows.Write(pending), false);
            yield return (group.Rows.OwnedKey(consumer.Name, pending.Entry.Id), false);
        }
    }

    private static RedisReply Require(KeyDraft key, ReadOnlyMemory<byte>? group)
    {
        if (group is { } name) GroupOf(key, name);
        else RequireStream(key);
        return Ok;
    }

    private static void RequireStream(KeyDraft key)
    {
        if (key.As(DataType.List).Type is not null) return;

        throw new RedisCommandException("ERR The XGROUP subcommand requires the key to exist. "
            + "Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.");
    }

    private static StoredGroup GroupOf(KeyDraft key, ReadOnlyMemory<byte> name)
    {
        RequireStream(key);
        return StoredGroup.Find(key, name) ?? throw GroupErrors.NoGroup(key, name);
    }

    /// <summary>Where a group reads on. The id is as the client has written it, because a missing key is reported first.</summary>
    public readonly record struct Start(ReadOnlyMemory<byte> Id, long? EntriesRead)
    {
        public GroupPosition In(KeyDraft key, Func<ReadOnlySpan<byte>, StreamId> parse) =>
            new(Id.Span is [(byte)'$'] ? StreamView.LastIdOf(key.View) : parse(Id.Span), EntriesRead);
    }
}
