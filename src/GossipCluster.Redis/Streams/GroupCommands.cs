using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Streams;

/// <summary>The subcommands of XGROUP, after their options were read.</summary>
internal static class GroupCommands
{
    // About the least size of the item of a row, without the names in it.
    private const int RowBytes = 48;

    public static KeyCommand[] All =>
    [
        StreamCommands.Unwatched("XGROUP.CREATE", 5, Create),
        StreamCommands.Unwatched("XGROUP.SETID", 5, SetPosition),
        StreamCommands.Unwatched("XGROUP.DESTROY", 3, Destroy),
        StreamCommands.Unwatched("XGROUP.CREATECONSUMER", 4, CreateConsumer),
        StreamCommands.Unwatched("XGROUP.DELCONSUMER", 4, DeleteConsumer),
        StreamCommands.Command("XGROUP.REQUIRE", -2, KeyUse.Read, (key, args) => Require(key, args)),
    ];

    /// <summary>Workers send this at each start, so an existing group is reported before any limit.</summary>
    private static async Sliced<RedisReply> Create(KeyDraft key, Arguments args)
    {
        RequireStream(key);
        var name = args.Next();
        var position = NextPosition(key, args, word => StreamId.Parse(word));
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

    private static async Sliced<RedisReply> SetPosition(KeyDraft key, Arguments args)
    {
        var group = NextGroup(key, args);
        var draft = new GroupDraft(key, group) { Position = NextPosition(key, args, word => StreamId.ParseOrEnd(word)) };
        await draft.Save();
        return Ok;
    }

    private static async Sliced<RedisReply> Destroy(KeyDraft key, Arguments args)
    {
        RequireStream(key);
        var table = new GroupTable(key);
        var name = args.Next();
        var own = GroupRows.GroupKey(name);
        if (table.Find(own) is null) return Of(false);

        // The rows are not decoded, so that an invalid group can be destroyed too.
        var rows = new GroupRows(name);
        GroupLimits.CheckRemoval(key, table.BytesBetween(rows.Contents, rows.AfterContents) / (RowBytes + name.Length));
        await table.Apply(table.Scan(own).Concat(table.Scan(rows.Contents)).Select(row => (row, false)));
        return Of(true);
    }

    private static async Sliced<RedisReply> CreateConsumer(KeyDraft key, Arguments args)
    {
        var group = NextGroup(key, args);
        var name = args.Next();
        if (group.FindConsumer(name) is not null) return Of(false);

        var draft = new GroupDraft(key, group);
        draft.See(name);
        await draft.Save();
        return Of(true);
    }

    private static async Sliced<RedisReply> DeleteConsumer(KeyDraft key, Arguments args)
    {
        var group = NextGroup(key, args);
        if (group.FindConsumer(args.Next()) is not { } consumer) return Of(0);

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

    private static RedisReply Require(KeyDraft key, Arguments args)
    {
        if (args.Left > 0) NextGroup(key, args);
        else RequireStream(key);
        return Ok;
    }

    private static void RequireStream(KeyDraft key)
    {
        if (key.As(DataType.List).Type is not null) return;

        throw new RedisCommandException("ERR The XGROUP subcommand requires the key to exist. "
            + "Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.");
    }

    private static StoredGroup NextGroup(KeyDraft key, Arguments args)
    {
        RequireStream(key);
        var name = args.Next();
        return StoredGroup.Find(key, name) ?? throw GroupErrors.NoGroup(key, name);
    }

    private static GroupPosition NextPosition(KeyDraft key, Arguments args, Func<ReadOnlySpan<byte>, StreamId> parse)
    {
        var id = args.Take("$") ? StreamView.LastIdOf(key.View) : parse(args.Next().Span);
        var read = args.NextInteger();
        return new GroupPosition(id, read < 0 ? null : read);
    }
}
