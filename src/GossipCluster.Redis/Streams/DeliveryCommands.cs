using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Streams;

/// <summary>XREADGROUP for one stream, and XACK.</summary>
internal static class DeliveryCommands
{
    // A consumer that polls its empty history causes one write in this time.
    private const int SeenStepMilliseconds = 1000;

    public static KeyCommand Acknowledgement => StreamCommands.Unwatched("XACK", -4, Acknowledge);

    /// <summary>Takes the id as the client has written it, because a missing group is reported first. Nil means nothing new.</summary>
    public static KeyCommand Read(ReadOnlyMemory<byte> group, ReadOnlyMemory<byte> id, Request read) =>
        StreamCommands.GroupStep("XREADGROUP", key => Deliver(key, group, id, read));

    /// <summary>Replies with the number of new entries for a group. Its errors are those for a blocked client.</summary>
    public static KeyCommand CountNew(ReadOnlyMemory<byte> group) => StreamCommands.ReadingStep("XREADGROUP", key => FindNew(key, group));

    private static Sliced<RedisReply> Deliver(KeyDraft key, ReadOnlyMemory<byte> name, ReadOnlyMemory<byte> id, Request read)
    {
        var group = StoredGroup.Find(key, name) ?? throw GroupErrors.NoKeyOrGroup(key, name, " in XREADGROUP with GROUP option");
        GroupLimits.CheckName(read.Consumer, "consumer");
        if (id.Span is [(byte)'$'])
            throw new RedisCommandException("ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of "
                + "this consumer by specifying a proper ID, or use the > ID to get new messages. "
                + "The $ ID would just return an empty result set.");

        // To Redis, the greatest id is another spelling of >.
        var after = id.Span is [(byte)'>'] ? StreamId.Greatest : StreamId.Parse(id.Span);
        return after == StreamId.Greatest ? DeliverNew(key, group, read) : DeliverAgain(key, group, read, new StreamId(after.Number + 1));
    }

    private static async Sliced<RedisReply> DeliverNew(KeyDraft key, StoredGroup group, Request read)
    {
        var from = group.Row.Position;
        if (StreamView.EndsBy(key.View, from.LastId)) return Nil;

        var stream = await StreamView.Of(key);
        var counts = stream.ReadCounts();
        var draft = new GroupDraft(key, group);
        draft.See(read.Consumer);
        List<RedisReply> entries = [];
        for (var rank = NextRank(stream, from, counts.Removals); rank < stream.Length; rank++)
        {
            var entry = stream.EntryAt(rank);
            draft.Position = counts.Advance(draft.Position, entry.Id);
            if (read.NeedsAck) draft.Assign(read.Consumer, new PendingEntry(entry.Id, key.Now, Deliveries: 1));

            entries.Add(entry.ToReply());
            draft.CommandBytes += entries[^1].Size;
            await key.Slicer.Visit(entries[^1].Size);
            if (read.IsComplete(entries, draft) || (read.NeedsAck && !draft.HasRoom)) break;
        }

        await draft.Save();
        return new Aggregate(entries, ReplyShape.List);
    }

    private static async Sliced<RedisReply> DeliverAgain(KeyDraft key, StoredGroup group, Request read, StreamId from)
    {
        var stream = await StreamView.Of(key);
        var draft = new GroupDraft(key, group);
        if (group.FindConsumer(read.Consumer) is not { } known || Math.Abs(key.Now - known.SeenAt) >= SeenStepMilliseconds)
            draft.See(read.Consumer);

        List<RedisReply> entries = [];
        foreach (var (_, pending) in group.PendingOf(read.Consumer, from))
        {
            var rank = stream.Find(pending.Id);
            if (rank is not null) draft.Assign(read.Consumer, new PendingEntry(pending.Id, key.Now, pending.NextDelivery));

            entries.Add(rank is null ? Many([Of(pending.Id.Word), new Absent(IsArray: true)]) : stream.EntryAt(rank.Value).ToReply());
            draft.CommandBytes += entries[^1].Size;
            await key.Slicer.Visit(StreamView.SearchBytes + entries[^1].Size);
            if (read.IsComplete(entries, draft)) break;
        }

        await draft.Save();
        return new Aggregate(entries, ReplyShape.List);
    }

    private static async Sliced<RedisReply> Acknowledge(KeyDraft key, Arguments args)
    {
        if (StoredGroup.Find(key, args.Next()) is not { } group) return Of(0);

        var draft = new GroupDraft(key, group);
        var count = 0;
        while (args.Left > 0)
        {
            if (draft.Release(StreamId.Parse(args.Next().Span))) count++;
            await key.Slicer.Visit(Slicer.LookupBytes);
        }

        await draft.Save();
        return Of(count);
    }

    private static async Sliced<RedisReply> FindNew(KeyDraft key, ReadOnlyMemory<byte> name)
    {
        if (!key.View.IsStream) throw new RedisCommandException("UNBLOCKED the stream key no longer exists");

        var group = StoredGroup.Find(key, name)
            ?? throw new RedisCommandException("NOGROUP the consumer group this client was blocked on no longer exists");
        var from = group.Row.Position;
        if (StreamView.EndsBy(key.View, from.LastId)) return Of(0);

        var stream = await StreamView.Of(key);
        return Of(stream.Length - NextRank(stream, from, StreamRemovals.Of(key.View)));
    }

    private static int NextRank(StreamView stream, GroupPosition from, StreamRemovals removals) =>
        stream.RankAfter(from.LastId.Number, guess: from.EntriesRead - removals.Count);

    public readonly record struct Request(ReadOnlyMemory<byte> Consumer, long CountMax, long BytesMax, bool NeedsAck)
    {
        public bool IsComplete(List<RedisReply> entries, GroupDraft draft) => entries.Count >= CountMax || draft.CommandBytes >= BytesMax;
    }
}
