using System.Globalization;
using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Redis.Bitmaps;

namespace GossipCluster.Redis;

/// <summary>A string key, or one field of a hash. Its value is the text that was set last. If that is a number, all increments are added to it.</summary>
internal sealed class StringPlace
{
    public static readonly StringPlace OfKey = new([KeyView.Root], KeyView.StringFields);

    private readonly FieldName[] _fields;
    private readonly byte[][] _paths;

    private StringPlace(byte[] map, FieldName[] fields) => (_fields, _paths) = (fields, KeyView.PathsOf(map, fields));

    public static StringPlace InHash(ReadOnlyMemory<byte> storedName) => new(KeyView.PathOf(DataType.Map), Array.ConvertAll(KeyView.StringFields, field => field with { Bytes = storedName }));

    public IEnumerable<FieldName> UsedFields(KeyView view) => _fields.Where((_, index) => view.HasContent(_paths[index]));

    public ReadOnlyMemory<byte>? Read(KeyView view) => TextOf(
        view.ReadRegister(_paths[0]),
        (view.Read(DataType.Counter, _paths[1]) as DataValue.Counter)?.Sum,
        view.ReadTerms(_paths[2]));

    /// <summary>Adds the increments to the text. Null if all three parts are missing.</summary>
    public static ReadOnlyMemory<byte>? TextOf(ReadOnlyMemory<byte>? text, Int128? count, List<double>? fraction)
    {
        if (count is null && fraction is null) return text;
        var start = text is { } given ? given.Span : "0"u8;
        if (RedisText.IntegerOf(start) is { } whole && fraction is null) return Encoding.ASCII.GetBytes((whole + count!.Value).ToString(CultureInfo.InvariantCulture));
        if (RedisText.RealOf(start) is not { } real) return text;
        var rough = real + (fraction?.Sum() ?? 0);
        if (!double.IsFinite(rough)) return Encoding.ASCII.GetBytes(RedisText.Format(rough));
        var sum = DecimalAmount.Parse(Encoding.ASCII.GetString(start)) + DecimalAmount.Of(count ?? 0) + DecimalAmount.SumOf(fraction ?? []);
        return Encoding.ASCII.GetBytes(sum.ToString());
    }

    public FieldUpdate Assign(ReadOnlyMemory<byte> value) => new(_fields[0], new Operation.Assign(value));

    public async Sliced<RedisReply> Increment(KeyDraft key, long by)
    {
        var before = ReadNumber(key) is { } text ? RedisText.IntegerOf(text.Span) : 0;
        if (before is null) throw new RedisCommandException(this == OfKey ? Arguments.NotInteger : "ERR hash value is not an integer");
        if (!Operation.Increment.TryAdd(before.Value, by, out var after)) throw new RedisCommandException("ERR increment or decrement would overflow");
        await Apply(key, _fields[1], new Operation.Increment(by));
        return RedisReply.Of(after);
    }

    public async Sliced<RedisReply> Increment(KeyDraft key, double by)
    {
        if (this != OfKey && !double.IsFinite(by)) throw new RedisCommandException("ERR value is NaN or Infinity");
        var before = ReadNumber(key) is { } text ? RedisText.RealOf(text.Span) : 0;
        if (before is null) throw new RedisCommandException(this == OfKey ? Arguments.NotFloat : "ERR hash value is not a float");
        if (!double.IsFinite(before.Value + by)) throw new RedisCommandException("ERR increment would produce NaN or Infinity");
        var increment = new Operation.UpdateSortedSet([new ScoredMember(default, by)], []) { IsIncrement = true, IsDecimal = true };
        await Apply(key, _fields[2], increment);
        return RedisReply.Of(Read(key.View));
    }

    /// <summary>An increment applies to the base of a bitmap, so the written bits first become a part of that.</summary>
    private static async Sliced ApplyToBitmap(KeyDraft key, Operation.UpdateMap increment)
    {
        key.RequireWholeKey();
        var bitmap = Bitmap.Of(key);
        if (bitmap.Chunks is null) increment = increment with { Remove = [BitmapLayout.Field] };
        else await StringCommands.Replace(key, timeToLive: null, bitmap.Copy(0, bitmap.Length));
        await key.Apply(increment);
    }

    /// <summary>The text to increment. Of a long bitmap, it is only enough to show that this is no number.</summary>
    private ReadOnlyMemory<byte>? ReadNumber(KeyDraft key)
    {
        if (this != OfKey) return Read(key.As(DataType.Map));
        var bitmap = Bitmap.Of(key);
        if (bitmap.Chunks is null) return bitmap.Base;
        return bitmap.Copy(0, Math.Min(bitmap.Length, RedisText.NumberBytesMax + 1));
    }

    private Sliced Apply(KeyDraft key, FieldName field, Operation operation)
    {
        var update = new Operation.UpdateMap([new FieldUpdate(field, operation)], []);
        if (this != OfKey) return key.Update(update);
        return key.View.HasBits ? ApplyToBitmap(key, update) : key.Apply(update);
    }
}
