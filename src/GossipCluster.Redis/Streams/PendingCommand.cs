using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Streams;

/// <summary>XPENDING.</summary>
internal static class PendingCommand
{
    public static KeyCommand Command => StreamCommands.Command("XPENDING", -3, KeyUse.Read, Run);

    private static Sliced<RedisReply> Run(KeyDraft key, Arguments args)
    {
        var name = args.Next();
        var filter = args.Left > 0 ? Filter.Of(args) : null;
        var group = StoredGroup.Find(key, name) ?? throw GroupErrors.NoKeyOrGroup(key, name);
        return filter is null ? Summarize(key, group) : List(key, group, filter);
    }

    private static async Sliced<RedisReply> Summarize(KeyDraft key, StoredGroup group)
    {
        if (group.LastPending is not { } last) return Many([Of(0), Nil, Nil, new Absent(IsArray: true)]);

        var owners = (await group.Consumers()).FindAll(consumer => consumer.PendingCount > 0);
        var counts = await key.Many(owners.Select(owner => Many([Of(owner.Name), Of(RedisText.WordOf(owner.PendingCount))])));
        return Many([Of(StoredGroup.PendingCountOf(owners)), Of(group.Pending().First().Entry.Id.Word), Of(last.Entry.Id.Word), counts]);
    }

    private static async Sliced<RedisReply> List(KeyDraft key, StoredGroup group, Filter filter)
    {
        List<RedisReply> found = [];
        var bytes = 0L;
        foreach (var (consumer, entry) in filter.Consumer is { } name ? group.PendingOf(name, filter.First) : group.Pending(filter.First))
        {
            if (found.Count >= filter.Count || entry.Id.Number > filter.Last.Number) break;

            await key.Slicer.Visit(Slicer.LookupBytes);
            var idle = group.IdleSince(entry.DeliveredAt);
            if (idle < filter.IdleMin) continue;

            found.Add(Many([Of(entry.Id.Word), Of(consumer), Of(idle), Of(entry.Deliveries)]));
            bytes += found[^1].Size;
            if (bytes > key.ReplyBytesMax) throw key.ReplyTooLarge;
        }

        return new Aggregate(found, ReplyShape.List);
    }

    private sealed record Filter(long IdleMin, StreamId First, StreamId Last, long Count)
    {
        public ReadOnlyMemory<byte>? Consumer { get; private init; }

        /// <summary>Like Redis, it ignores words after the consumer if there are at most six in all.</summary>
        public static Filter Of(Arguments args)
        {
            if (args.Left is < 3 or > 6) throw RedisCommandException.Syntax;

            var idleMin = args.Take("IDLE") ? args.NextInteger() : 0;
            var bounds = args.Next(2);
            var count = args.NextInteger();
            var first = StreamId.ParseBound(bounds[0].Span, isUpper: false);
            var filter = new Filter(idleMin, first, StreamId.ParseBound(bounds[1].Span, isUpper: true), count);
            return args.Left > 0 ? filter with { Consumer = args.Next() } : filter;
        }
    }
}
