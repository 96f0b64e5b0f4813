using GossipCluster.Core.Slicing;
using GossipCluster.Redis.Streams;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Atomic.Streams;

/// <summary>One call of XREAD or XREADGROUP.</summary>
internal sealed class StreamRead
{
    private const string InScripts = "A script may give `BLOCK`, which then has no effect.";

    private readonly ReadOnlyMemory<byte>[] _keys;
    private readonly ReadOnlyMemory<byte>[] _ids;
    private ReadOnlyMemory<byte>[]? _groupAndConsumer;
    private bool _needsAck = true;
    private long _count;
    private TimeSpan? _timeout;

    private StreamRead(Arguments args, bool isOfGroup)
    {
        while (!args.Take("STREAMS")) ReadOption(args, isOfGroup);
        if (args.Left == 0) throw RedisCommandException.Syntax;
        if (args.Left % 2 != 0)
            throw new RedisCommandException("ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.");
        if (isOfGroup && _groupAndConsumer is null) throw new RedisCommandException("ERR Missing GROUP option for XREADGROUP");

        _keys = args.Next(args.Left / 2);
        _ids = args.Rest();
    }

    public static BucketCommand[] Commands =>
    [
        new("XREAD", -4, KeyUse.Read, (bucket, args) => new StreamRead(args, isOfGroup: false).Run(bucket))
        {
            BlockingOf = args => new StreamRead(args, isOfGroup: false).ToBlocking(),
            BlocksByOption = true,
            Difference = InScripts,
        },
        new("XREADGROUP", -7, KeyUse.Edit, (bucket, args) => new StreamRead(args, isOfGroup: true).Run(bucket))
        {
            BlockingOf = args => new StreamRead(args, isOfGroup: true).ToBlocking(),
            BlocksByOption = true,
            Difference = $"Returns at most about 16 MiB, and leaves further entries for the next call. {InScripts}",
        },
    ];

    private long Count => _count > 0 ? _count : long.MaxValue;

    private Blocking? ToBlocking()
    {
        if (_timeout is not { } timeout) return null;

        var blocking = new Blocking(_keys, "stream", timeout);
        return _groupAndConsumer is [var group, _] ? blocking with { Group = (group, Count) } : blocking with { Ids = _ids };
    }

    private async Sliced<RedisReply> Run(DatabaseDraft bucket)
    {
        List<RedisReply> found = [];
        foreach (var (key, id) in _keys.Zip(_ids))
        {
            var entries = await (_groupAndConsumer is null ? ReadAfter(bucket, key, id) : Deliver(bucket, key, id));
            if (entries is Aggregate) found.Add(Many([Of(key), entries]));
        }

        return found.Count == 0 ? Pop.Nothing : new Aggregate(found, ReplyShape.MapOfPairs);
    }

    private async Sliced<RedisReply> ReadAfter(DatabaseDraft bucket, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> id)
    {
        var after = id.Span is [(byte)'$'] ? WordOf(await bucket.Call(Blocking.LastId, key)) : id;
        var entries = (Aggregate)await bucket.Call(StreamCommands.After(after, Count), key);
        return entries.Items.Count > 0 ? entries : Nil;
    }

    /// <summary>The streams get equal shares of the reply, so that a long one does not starve the others.</summary>
    private Sliced<RedisReply> Deliver(DatabaseDraft bucket, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> id)
    {
        var bytesMax = GroupLimits.CommandBytesMax / _keys.Length;
        var read = new DeliveryCommands.Request(Consumer: _groupAndConsumer![1], Count, bytesMax, _needsAck);
        return bucket.Call(DeliveryCommands.Read(group: _groupAndConsumer[0], id, read), key);
    }

    private void ReadOption(Arguments args, bool isOfGroup)
    {
        if (args.Take("COUNT")) _count = args.NextInteger();
        else if (args.Take("BLOCK")) _timeout = ReadTimeout(args);
        else if (args.Left > 2 && args.Take("GROUP")) _groupAndConsumer = isOfGroup ? args.Next(2) : throw OnlyForGroups("GROUP");
        else if (args.Take("NOACK")) _needsAck = isOfGroup ? false : throw OnlyForGroups("NOACK");
        else throw RedisCommandException.Syntax;
    }

    private static RedisCommandException OnlyForGroups(string option) =>
        new($"ERR The {option} option is only supported by XREADGROUP. You called XREAD instead.");

    private static TimeSpan ReadTimeout(Arguments args) => RedisText.IntegerOf(args.Next().Span) is { } milliseconds
        ? Pop.TimeoutOf(milliseconds / 1000.0)
        : throw new RedisCommandException("ERR timeout is not an integer or out of range");
}
