using System.Globalization;
using System.Text;
using GossipCluster.Core.Wire;

namespace GossipCluster.Redis;

/// <summary>What the items of a reply are. RESP2 sends all of these as a flat array. The numbers are on the wire.</summary>
public enum ReplyShape
{
    /// <summary>Items in order.</summary>
    List = 0,

    /// <summary>Distinct items.</summary>
    Set = 1,

    /// <summary>Names and values in turn.</summary>
    Map = 2,

    /// <summary>Names and values in turn, which RESP3 sends as arrays of two.</summary>
    Pairs = 3,

    /// <summary>A message for a subscriber.</summary>
    Push = 4,

    /// <summary>Arrays of a name and a value, which RESP3 sends as one map.</summary>
    MapOfPairs = 5,
}

/// <summary>The types that RESP2 lacks and only scripts return. The numbers are their marks in RESP3, and are on the wire.</summary>
public enum Resp3Type
{
    /// <summary><c>t</c> or <c>f</c>.</summary>
    Boolean = '#',

    /// <summary>Digits.</summary>
    BigNumber = '(',

    /// <summary>A format of three bytes, a colon, and a text.</summary>
    Verbatim = '=',
}

/// <summary>The reply to a Redis command, for any version of the protocol.</summary>
public abstract record RedisReply
{
    /// <summary>Success without a value.</summary>
    public static readonly RedisReply Ok = new Status("OK");

    /// <summary>No string.</summary>
    public static readonly RedisReply Nil = new Absent(IsArray: false);

    /// <summary>How many arrays may be inside each other. Only scripts need more than two.</summary>
    internal const int DepthMax = 32;

    internal static readonly Form<RedisReply> Form =
        Enumerable.Range(0, DepthMax).Aggregate(FormAround(null), (inner, _) => FormAround(inner.As(FromWire, ToWire)));

    private const int OverheadBytes = 32;
    private const int TextBytesMax = 4096;
    private const string ShapeOfReply = "the shape of a reply";

    private RedisReply()
    {
    }

    /// <summary>The approximate size in bytes.</summary>
    public virtual long Size => OverheadBytes;

    /// <summary>An integer.</summary>
    public static RedisReply Of(long number) => new Whole(number);

    /// <summary>1 or 0.</summary>
    public static RedisReply Of(bool isSo) => new Whole(isSo ? 1 : 0);

    /// <summary>A string, or <see cref="Nil"/>.</summary>
    public static RedisReply Of(ReadOnlyMemory<byte>? bytes) => bytes is { } value ? new Bulk(value) : Nil;

    /// <summary>A string or a score, as an argument of another command.</summary>
    public static ReadOnlyMemory<byte> WordOf(RedisReply item) =>
        item is Real score ? Encoding.ASCII.GetBytes(RedisText.Format(score.Value)) : ((Bulk)item).Bytes;

    /// <summary>A string in UTF-8.</summary>
    public static RedisReply Of(string text) => new Bulk(Encoding.UTF8.GetBytes(text));

    /// <summary>Several replies.</summary>
    public static RedisReply Many(IEnumerable<RedisReply> items, ReplyShape shape = ReplyShape.List) => new Aggregate([.. items], shape);

    /// <summary>A fixed-point number travels as half a pair. 0.5 would ignore a receipt with a new tag, and repeat its request.</summary>
    private static RedisReply ToWire(RedisReply item) =>
        item is Real { IsFixedPoint: true } number ? new Aggregate([new Real(number.Value)], ReplyShape.Pairs) : item;

    private static RedisReply FromWire(RedisReply item) =>
        item is Aggregate { Shape: ReplyShape.Pairs, Items: [Real number] } ? number with { IsFixedPoint = true } : item;

    private static Form<RedisReply> FormAround(Form<RedisReply>? inner) => Forms.Union<RedisReply>(
        "the reply to a command",
        (1, Forms.Text(TextBytesMax).As(text => new Status(text), reply => reply.Text)),
        (2, Forms.Text(TextBytesMax).As(text => new Failure(text), reply => reply.Text)),
        (3, Forms.Varint.As(number => new Whole(unchecked((long)number)), reply => unchecked((ulong)reply.Value))),
        (4, Forms.Real.As(number => new Real(number), reply => reply.Value)),
        (5, Forms.Bytes(int.MaxValue).As(bytes => new Bulk(bytes), reply => reply.Bytes)),
        (6, Forms.Flag.As(isArray => new Absent(isArray), reply => reply.IsArray)),
        (7, Forms.Fields(
            Forms.ListOf(inner ?? Forms.Always(Nil), inner is null ? 0 : int.MaxValue),
            Forms.Number(0, (int)ReplyShape.MapOfPairs, ShapeOfReply).Where(shape => shape != (int)ReplyShape.Push, ShapeOfReply),
            (items, shape) => new Aggregate(items, (ReplyShape)shape), reply => (reply.Items, (int)reply.Shape))),
        (8, Forms.Long.As(bytes => new RoomNeeded(bytes), reply => reply.Bytes)));

    /// <summary>A short text.</summary>
    public sealed record Status(string Text) : RedisReply
    {
        /// <inheritdoc/>
        public override long Size => Math.Max(OverheadBytes, Text.Length);
    }

    /// <summary>An error. The first word is its code.</summary>
    public sealed record Failure(string Text) : RedisReply
    {
        /// <inheritdoc/>
        public override long Size => Math.Max(OverheadBytes, Text.Length);
    }

    /// <summary>The command has not run, because its reply needs so many bytes. No client gets this: see <see cref="ReplyRoom"/>.</summary>
    public sealed record RoomNeeded(long Bytes) : RedisReply;

    /// <summary>An integer.</summary>
    public sealed record Whole(long Value) : RedisReply;

    /// <summary>A floating-point number.</summary>
    public sealed record Real(double Value) : RedisReply
    {
        /// <summary>True for a coordinate in an array. Redis writes it with up to 17 decimal places, and never with an exponent.</summary>
        public bool IsFixedPoint { get; init; }

        /// <summary>The digits that a client gets.</summary>
        public string Text =>
            IsFixedPoint ? Value.ToString("F17", CultureInfo.InvariantCulture).TrimEnd('0').TrimEnd('.') : RedisText.Format(Value);
    }

    /// <summary>No value. RESP2 has one form for strings and another for arrays.</summary>
    public sealed record Absent(bool IsArray) : RedisReply;

    /// <summary>A string of any bytes.</summary>
    public sealed record Bulk(ReadOnlyMemory<byte> Bytes) : RedisReply
    {
        /// <inheritdoc/>
        public override long Size => OverheadBytes + Bytes.Length;
    }

    /// <summary>A value that only scripts return. It has no form on the wire: see <see cref="ScriptResults"/>.</summary>
    /// <param name="Type">Its type.</param>
    /// <param name="Bytes">What follows the type in RESP3, without a length or the end of the line.</param>
    public sealed record Resp3Value(Resp3Type Type, ReadOnlyMemory<byte> Bytes) : RedisReply
    {
        /// <summary>What a client of RESP2 gets.</summary>
        public RedisReply InResp2 => Type switch
        {
            Resp3Type.Boolean => Of(Bytes.Span.SequenceEqual("t"u8)),
            Resp3Type.Verbatim => new Bulk(Bytes["txt:".Length..]),
            _ => new Bulk(Bytes),
        };
    }

    /// <summary>Several replies.</summary>
    public sealed record Aggregate(IReadOnlyList<RedisReply> Items, ReplyShape Shape) : RedisReply
    {
        /// <inheritdoc/>
        public override long Size => field > 0 ? field : field = OverheadBytes + Items.Sum(item => item.Size);

        /// <summary>What a client of RESP3 gets.</summary>
        public Aggregate InResp3 =>
            Shape == ReplyShape.MapOfPairs ? new([.. Items.SelectMany(pair => ((Aggregate)pair).Items)], ReplyShape.Map) : this;
    }
}

/// <summary>Ends a command with an error for the client.</summary>
/// <param name="message">The error, beginning with its code. Where Redis has the same error, it has the same text, because clients compare it.</param>
public sealed class RedisCommandException(string message) : Exception(message)
{
    /// <summary>The reply to the command.</summary>
    public RedisReply Reply { get; init; } = new RedisReply.Failure(message);

    /// <summary>The arguments do not fit together.</summary>
    public static RedisCommandException Syntax => new("ERR syntax error");

    /// <summary>A subcommand has arguments that it does not know.</summary>
    public static RedisCommandException Subcommand(string command, ReadOnlyMemory<byte> subcommand) =>
        new($"ERR unknown subcommand or wrong number of arguments for '{Arguments.TextOf(subcommand)}'. Try {command} HELP.");

    /// <summary>A command has too few or too many arguments.</summary>
    public static RedisCommandException Arity(string name) => new($"ERR wrong number of arguments for '{name.ToLowerInvariant()}' command");
}
