using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using GossipCluster.Json;
using GossipCluster.Json.Edits;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary>Parses an operation from a request body. Anything that is not exactly an operation is refused, and the error shows the innermost invalid part.</summary>
/// <remarks>
/// The subclasses of <see cref="TypeJson"/> define the syntax of operations. After the first error, <see cref="Next"/> returns false. Elements
/// and names without escapes are slices of the body, so the body must not change afterwards. Members may come in any order. <c>add</c>, <c>remove</c>
/// and <c>update</c> may occur several times; their contents are combined.
/// </remarks>
internal ref struct OperationParser : IJsonTokens
{
    // Each map takes two levels of JSON. A set in the innermost map takes two more.
    private const int JsonDepthMax = (2 * OperationLimits.DepthMax) + 8;

    private readonly ReadOnlyMemory<byte> _body;
    private Utf8JsonReader _reader;
    private Refusal? _refusal;
    private string? _context;
    private int _items;
    private bool _isRedis;

    private OperationParser(ReadOnlyMemory<byte> body, OperationLimits limits)
    {
        _body = body;
        Limits = limits;
        _reader = new Utf8JsonReader(body.Span, new JsonReaderOptions { MaxDepth = JsonDepthMax });
    }

    public OperationLimits Limits { get; }

    public readonly bool HasFailed => _refusal is not null;

    /// <summary>True if the current token is a string with escapes.</summary>
    public readonly bool IsEscaped => _reader.ValueIsEscaped;

    /// <summary>The current scalar as it is in the body, with the quotes of a string.</summary>
    public readonly ReadOnlyMemory<byte> Literal => _body[(int)Start..(int)_reader.BytesConsumed];

    /// <summary>The kind of the current token.</summary>
    public readonly JsonTokenType Token => _reader.TokenType;

    /// <summary>Where the current token starts in the body.</summary>
    public readonly long Start => _reader.TokenStartIndex;

    /// <summary>Where the last member starts in the body.</summary>
    public long MemberStart { get; private set; }

    /// <summary>Parses an operation.</summary>
    /// <param name="type">The data type of the key.</param>
    /// <param name="body">The JSON text.</param>
    /// <param name="limits">The limits on its size.</param>
    /// <param name="operation">The operation; valid only if the result is null.</param>
    /// <param name="context">The context in the JSON; null if there is none.</param>
    /// <param name="isRedis">True if maps may also have the fields that Redis commands write.</param>
    /// <param name="form">Only documents have other forms than an operation.</param>
    /// <returns>Null, or the error.</returns>
    public static Refusal? Parse(
        DataType type, ReadOnlyMemory<byte> body, OperationLimits limits, out Operation operation, out string? context,
        bool isRedis = false, BodyForm form = BodyForm.Operation)
    {
        (operation, context) = (Operation.Delete.Instance, null);

        // A document often comes straight from a file.
        if (type == DataType.Document && body.Span.StartsWith(Encoding.UTF8.Preamble)) body = body[Encoding.UTF8.Preamble.Length..];
        if (body.IsEmpty) return Refusal.EmptyBody;
        if (!Utf8.IsValid(body.Span)) return Refusal.NotUtf8;
        var parser = new OperationParser(body, limits) { _isRedis = isRedis };
        try
        {
            parser.Next();
            operation = form == BodyForm.Operation ? TypeJson.Of(type).Read(ref parser, 0) : DocumentJson.ReadBare(ref parser, form);

            // Throws if anything follows the operation.
            parser.Next();
            context = string.IsNullOrEmpty(parser._context) ? null : parser._context;
            return parser._refusal;
        }
        catch (JsonException bad)
        {
            return Refusal.BadJson(bad.Message);
        }
    }

    /// <summary>Moves to the next token. Returns false at the end and after an error.</summary>
    public bool Next() => _refusal is null && _reader.Read();

    /// <summary>Refuses the operation of this type unless an object starts here.</summary>
    public void BeginObject(DataType type)
    {
        if (Token != JsonTokenType.StartObject) Invalid(type, Start);
    }

    /// <summary>Moves to the value of the next member. Returns false at the end of the object and after an error.</summary>
    public bool NextMember(out ReadOnlySpan<byte> name)
    {
        name = default;
        if (!Next() || Token == JsonTokenType.EndObject) return false;
        MemberStart = Start;
        name = String();
        return Next();
    }

    /// <summary>Skips the current value.</summary>
    public void Skip() => _reader.Skip();

    /// <summary>Reads a number; returns false if the token is no number or has more than 64 bits.</summary>
    public readonly bool TryInt64(out long value)
    {
        value = 0;
        return Token == JsonTokenType.Number && _reader.TryGetInt64(out value);
    }

    public readonly bool TryAmount(out decimal value)
    {
        value = 0;
        return Token == JsonTokenType.Number && ExactNumber.TryReadAmount(_reader.ValueSpan, out value);
    }

    /// <summary>Reads bytes in base64; returns false if the token is something else.</summary>
    public readonly bool TryBase64(out byte[] bytes)
    {
        bytes = [];
        return Token == JsonTokenType.String && _reader.TryGetBytesFromBase64(out bytes!);
    }

    /// <summary>The bytes of the string or member name at this token.</summary>
    public ReadOnlySpan<byte> String() => Text().Span;

    /// <summary>The bytes of the string or member name at this token.</summary>
    public ReadOnlyMemory<byte> Text()
    {
        if (!_reader.ValueIsEscaped) return _body.Slice((int)Start + 1, _reader.ValueSpan.Length);
        if (SentText.Unescape(_reader.ValueSpan) is { } text) return text;
        Fail(Refusal.LoneSurrogate);
        return default;
    }

    /// <summary>Reads the name of a map's field.</summary>
    public FieldName Field()
    {
        Count();
        var name = Text();
        var separator = name.Span.LastIndexOf((byte)'_');
        if (separator >= 0 && TypeJson.Named(name.Span[(separator + 1)..]) is { } type && (type.CanBeField || _isRedis)) return new FieldName(type.Type, name[..separator]);
        Fail(Refusal.BadField(Encoding.UTF8.GetString(name.Span)));
        return default;
    }

    /// <summary>Reads one element of a set. <paramref name="start"/> is where its operation starts, for the error.</summary>
    public void Element(DataType type, long start, List<ReadOnlyMemory<byte>> elements)
    {
        elements.Add(Bytes(type, start));
        Count();
    }

    /// <summary>Reads a string, or <c>{"base64":"/w=="}</c>. Ordinary sets take only strings, because their clients expect nothing else.</summary>
    private ReadOnlyMemory<byte> Bytes(DataType type, long start)
    {
        if (Token == JsonTokenType.String) return Text();
        var takesBytes = _isRedis || type is DataType.List or DataType.SortedSet;
        if (takesBytes && Token == JsonTokenType.StartObject && NextMember(out var name) && name.SequenceEqual("base64"u8) && TryBase64(out var bytes) && !NextMember(out _)) return bytes;
        Invalid(type, start);
        return default;
    }

    /// <summary>Reads a number, also from a string such as <c>"-inf"</c>; null if the token is something else.</summary>
    public readonly double? Real() =>
        Token is JsonTokenType.Number or JsonTokenType.String ? GossipCluster.Redis.RedisText.RealOf(_reader.ValueSpan) : null;

    /// <summary>Reads an array of elements of a set.</summary>
    public void Elements(DataType type, long start, List<ReadOnlyMemory<byte>> elements)
    {
        if (Token != JsonTokenType.StartArray) Invalid(type, start);
        while (Next() && Token != JsonTokenType.EndArray) Element(type, start, elements);
    }

    /// <summary>Reads the context.</summary>
    public void Context()
    {
        if (_context is not null) Fail(Refusal.BadContext("The operation has two contexts."));
        else if (Token != JsonTokenType.String) Fail(Refusal.BadContext("The context must be a string."));
        else _context = Encoding.UTF8.GetString(String());
    }

    /// <summary>Refuses the operation with an error that shows the JSON value at <paramref name="start"/>.</summary>
    /// <returns>Any operation, so that callers can return the result.</returns>
    public Operation Invalid(DataType type, long start)
    {
        if (_refusal is not null) return Operation.Delete.Instance;
        var rest = _body.Span[(int)start..];
        var shown = new Utf8JsonReader(rest, new JsonReaderOptions { MaxDepth = JsonDepthMax, AllowMultipleValues = true });
        shown.Read();
        var from = shown.TokenStartIndex;

        // If the value is a member name, a colon follows, at which this reader would fail. So it skips only objects and arrays.
        if (shown.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray) shown.Skip();
        var to = shown.TokenType is JsonTokenType.String ? from + shown.ValueSpan.Length + 2 : shown.BytesConsumed;
        _refusal = Refusal.BadOperation(type, SentText.Compact(rest[(int)from..(int)to]));
        return Operation.Delete.Instance;
    }

    /// <summary>Refuses the operation, unless there was an error before.</summary>
    public void Fail(Refusal refusal) => _refusal ??= refusal;

    /// <summary>Counts elements or fields against the limit.</summary>
    public void Count(int items = 1)
    {
        _items += items;
        if (_items > Limits.OperationItemsMax) Fail(Refusal.TooManyItems(Limits.OperationItemsMax));
    }
}
