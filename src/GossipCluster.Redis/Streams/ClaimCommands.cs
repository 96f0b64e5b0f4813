using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Streams;

/// <summary>XCLAIM and XAUTOCLAIM, which give pending entries to another consumer.</summary>
internal static class ClaimCommands
{
    // As in Redis.
    private const long CountDefault = 100;
    private const long CountMax = long.MaxValue / 16;
    private const int VisitsPerCount = 10;

    public static KeyCommand[] All =>
    [
        StreamCommands.Unwatched("XCLAIM", -6, ClaimListed),
        StreamCommands.Unwatched("XAUTOCLAIM", -6, ClaimIdle),
    ];

    private static async Sliced<RedisReply> ClaimListed(KeyDraft key, Arguments args)
    {
        var name = args.Next();
        var group = StoredGroup.Find(key, name) ?? throw GroupErrors.NoKeyOrGroup(key, name);
        var terms = new Terms(args.Next(), NextNumber(args, "min-idle-time argument for XCLAIM"), key.Now);
        var words = args.Words.Skip(args.Words.Count - args.Left);
        var ids = args.Next(words.TakeWhile(word => StreamId.TryParse(word.Span) is not null).Count());
        while (args.Left > 0) terms = WithOption(terms, args, key.Now);

        var claim = new Claim(key, group, await StreamView.Of(key), terms);
        if (terms.LastId.Number > group.Row.Position.LastId.Number)
            claim.Draft.Position = group.Row.Position with { LastId = terms.LastId };

        foreach (var id in ids)
        {
            if (claim.IsLarge)
                throw key.TooLarge($"ERR XCLAIM reads or writes more than {GroupLimits.CommandBytesMax} bytes. Claim fewer entries.");

            await claim.Visit(StreamId.Parse(id.Span));
        }

        await claim.Draft.Save();
        return Many(claim.Claimed);
    }

    private static Terms WithOption(Terms terms, Arguments args, long now)
    {
        var word = args.Next();
        return (Arguments.TextOf(word).ToUpperInvariant(), args.Left) switch
        {
            ("FORCE", _) => terms with { Forces = true },
            ("JUSTID", _) => terms with { OnlyIds = true },
            ("IDLE", > 0) => At((Int128)now - NextNumber(args, "IDLE option argument for XCLAIM")),
            ("TIME", > 0) => At(NextNumber(args, "TIME option argument for XCLAIM")),
            ("RETRYCOUNT", > 0) => terms with { Deliveries = NextNumber(args, "RETRYCOUNT option argument for XCLAIM") },
            ("LASTID", > 0) => terms with { LastId = StreamId.Parse(args.Next().Span) },
            _ => throw new RedisCommandException($"ERR Unrecognized XCLAIM option '{Arguments.TextOf(word)}'"),
        };

        Terms At(Int128 time) => terms with { DeliveredAt = time >= 0 && time <= now ? (long)time : now };
    }

    private static async Sliced<RedisReply> ClaimIdle(KeyDraft key, Arguments args)
    {
        var name = args.Next();
        var terms = new Terms(args.Next(), NextNumber(args, "min-idle-time argument for XAUTOCLAIM"), key.Now);
        var from = StreamId.ParseBound(args.Next().Span, isUpper: false);
        var count = CountDefault;
        while (args.Left > 0)
        {
            if (args.Take("JUSTID")) terms = terms with { OnlyIds = true };
            else if (args.Take("COUNT")) count = NextCount(args);
            else throw RedisCommandException.Syntax;
        }

        var group = StoredGroup.Find(key, name) ?? throw GroupErrors.NoKeyOrGroup(key, name);
        var claim = new Claim(key, group, await StreamView.Of(key), terms);
        StreamId cursor = default;
        foreach (var (visits, (_, entry)) in group.Pending(from).Index())
        {
            if (claim.Claimed.Count + claim.Deleted.Count == count || visits == count * VisitsPerCount || claim.IsLarge)
            {
                cursor = entry.Id;
                break;
            }

            await claim.Visit(entry.Id);
        }

        await claim.Draft.Save();
        return Many([Of(cursor.Word), Many(claim.Claimed), Many(claim.Deleted)]);
    }

    private static long NextNumber(Arguments args, string name) =>
        RedisText.IntegerOf(args.Next().Span) ?? throw new RedisCommandException($"ERR Invalid {name}");

    private static long NextCount(Arguments args) => RedisText.IntegerOf(args.Next().Span) is long count and > 0 and <= CountMax
        ? count
        : throw new RedisCommandException("ERR COUNT must be > 0");

    /// <summary>The arguments of a claim. Times are in milliseconds.</summary>
    private sealed record Terms(ReadOnlyMemory<byte> Consumer, long IdleMin, long DeliveredAt)
    {
        public bool Forces { get; init; }

        public bool OnlyIds { get; init; }

        /// <summary>Negative to continue the count.</summary>
        public long Deliveries { get; init; } = -1;

        public StreamId LastId { get; init; }
    }

    private sealed class Claim(KeyDraft key, StoredGroup group, StreamView stream, Terms terms)
    {
        public GroupDraft Draft { get; } = new(key, group);

        public List<RedisReply> Claimed { get; } = [];

        /// <summary>The ids that were pending, although the stream has lost their entries.</summary>
        public List<RedisReply> Deleted { get; } = [];

        public bool IsLarge => Draft.CommandBytes >= GroupLimits.CommandBytesMax;

        public Slicer.Pause Visit(StreamId id)
        {
            var before = Draft.CommandBytes;
            Draft.CommandBytes += Slicer.LookupBytes;
            if (stream.Find(id) is { } rank) TakeIfIdle(id, rank);
            else if (Draft.Release(id)) Deleted.Add(Of(id.Word));

            return key.Slicer.Visit(StreamView.SearchBytes + Draft.CommandBytes - before);
        }

        private void TakeIfIdle(StreamId id, int rank)
        {
            var pending = Draft.FindPending(id);
            if (pending is null ? !terms.Forces : group.IdleSince(pending.Entry.DeliveredAt) < terms.IdleMin) return;

            var entry = pending?.Entry ?? new PendingEntry(id, key.Now, Deliveries: 1);
            var counted = terms.OnlyIds ? entry.Deliveries : entry.NextDelivery;
            Draft.Assign(terms.Consumer, new PendingEntry(id, terms.DeliveredAt, terms.Deliveries < 0 ? counted : terms.Deliveries));
            Claimed.Add(terms.OnlyIds ? Of(id.Word) : stream.EntryAt(rank).ToReply());
            Draft.CommandBytes += Claimed[^1].Size;
        }
    }
}
