using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Atomic;

/// <summary>SORT with the options that use other keys: BY, GET and STORE.</summary>
internal sealed class SortByCommands(DatabaseDraft bucket)
{
    private static readonly ReadOnlyMemory<byte>[] InOwnOrder = [RedisText.WordOf("BY"), RedisText.WordOf("nosort")];

    private static readonly Comparer<Weighted> Order = Comparer<Weighted>.Create((x, y) =>
        x.Score.CompareTo(y.Score) is not 0 and var byScore ? byScore
        : x.Text.Span.SequenceCompareTo(y.Text.Span) is not 0 and var byText ? byText
        : x.Element.Span.SequenceCompareTo(y.Element.Span));

    private readonly List<ReadOnlyMemory<byte>> _gets = [];
    private ReadOnlyMemory<byte> _by = RedisText.WordOf("#");
    private ReadOnlyMemory<byte>? _target;
    private bool _keepsOrder;
    private bool _isDescending;
    private bool _isText;
    private int _offset;
    private int _count = -1;

    public static BucketCommand[] All =>
    [
        new("SORT", -2, KeyUse.Write, (bucket, args) => new SortByCommands(bucket).Sort(args, mayStore: true)),
        new("SORT_RO", -2, KeyUse.Read, (bucket, args) => new SortByCommands(bucket).Sort(args, mayStore: false)),
    ];

    private async Sliced<RedisReply> Sort(Arguments args, bool mayStore)
    {
        var key = args.Next();
        while (args.Left > 0) ReadOption(args, mayStore);

        List<Weighted> elements = [];
        foreach (var element in ((Aggregate)await bucket.Call("SORT", key, InOwnOrder)).Items) elements.Add(await Weigh(WordOf(element)));
        if (!_keepsOrder) await bucket.Slicer.Sort(elements, Order);
        if (_isDescending) elements.Reverse();

        List<RedisReply> found = [];
        foreach (var weighted in elements.Skip(_offset).Take(_count < 0 ? int.MaxValue : _count))
        {
            if (_gets.Count == 0) found.Add(Of(weighted.Element));
            foreach (var pattern in _gets) found.Add(await LookUp(pattern, weighted.Element));
        }

        if (_target is not { } target) return Many(found);

        await bucket.Call("DEL", target);
        await CopyCommands.Push(bucket, target, Many(found.Select(item => item as Bulk ?? new Bulk(default))));
        return Of(found.Count);
    }

    private void ReadOption(Arguments args, bool mayStore)
    {
        switch (args.NextWord())
        {
            case "ASC": _isDescending = false; break;
            case "DESC": _isDescending = true; break;
            case "ALPHA": _isText = true; break;
            case "GET": _gets.Add(args.Next()); break;
            case "STORE" when mayStore: _target = args.Next(); break;
            case "BY":
                _by = args.Next();
                _keepsOrder |= !_by.Span.Contains((byte)'*');
                break;
            case "LIMIT" when args.Left > 1:
                _offset = int.CreateSaturating(args.NextInteger());
                _count = int.CreateSaturating(args.NextInteger());
                break;
            default: throw RedisCommandException.Syntax;
        }
    }

    private async Sliced<Weighted> Weigh(ReadOnlyMemory<byte> element)
    {
        var weight = _keepsOrder ? default : (await LookUp(_by, element) as Bulk)?.Bytes ?? default;
        return _isText || weight.IsEmpty
            ? new Weighted(element, 0, weight)
            : new Weighted(element, SortCommands.ScoreOf(weight.Span), default);
    }

    /// <summary><c>#</c> is the element. Otherwise it replaces the first <c>*</c>, and <c>-></c> names a field of a hash.</summary>
    private async Sliced<RedisReply> LookUp(ReadOnlyMemory<byte> pattern, ReadOnlyMemory<byte> element)
    {
        bucket.Spend(Slicer.LookupBytes);
        await bucket.Slicer.Visit(Slicer.LookupBytes);
        if (pattern.Span is [(byte)'#']) return Of(element);

        var star = pattern.Span.IndexOf((byte)'*');
        if (star < 0) return Nil;

        var rest = pattern[(star + 1)..];
        var arrow = rest.Span.IndexOf("->"u8);
        var hasField = arrow >= 0 && arrow + 2 < rest.Length;
        byte[] key = [.. pattern.Span[..star], .. element.Span, .. (hasField ? rest[..arrow] : rest).Span];
        if (RedisText.ToStored(key).Length > Key.NameBytesMax) return Nil;

        return await bucket.Try(hasField ? KeyStep.Of("HGET", key, rest[(arrow + 2)..]) : KeyStep.Of("GET", key)) as Bulk ?? Nil;
    }

    private sealed record Weighted(ReadOnlyMemory<byte> Element, double Score, ReadOnlyMemory<byte> Text);
}
