using System.Buffers;
using System.Text;
using System.Text.Unicode;
using GossipCluster.Core.Wire;

namespace GossipCluster.Node.Http.Messages;

/// <summary>Builds JSON in pooled memory, so that its length is known before the answer starts.</summary>
/// <remarks>Strings are written as ASCII, like in Riak: <c>ü</c> becomes <c>\u00fc</c>. Riak's Erlang client fails on lists of keys that contain raw UTF-8.</remarks>
internal sealed class JsonBuffer(int capacity = 0) : IDisposable
{
    private const int DrainedBytes = 64 << 10;

    // ASCII characters that need no escape in a JSON string.
    private static readonly SearchValues<byte> Plain = SearchValues.Create([.. Enumerable.Range(' ', 0x80 - ' ').Select(c => (byte)c).Where(c => c is not ((byte)'"' or (byte)'\\'))]);

    // The same, and all bytes of longer characters.
    private static readonly SearchValues<byte> Allowed =
        SearchValues.Create([.. Enumerable.Range(' ', 0x100 - ' ').Where(c => c is not ('"' or '\\')).Select(c => (byte)c)]);

    private byte[] _bytes = LargeBytes.RentShared(Math.Max(capacity, 512));

    /// <summary>Takes the bytes but the last one whenever the buffer is full, so that it does not grow.</summary>
    public Action<ReadOnlyMemory<byte>>? Drain { get; set; }

    /// <summary>The number of bytes written.</summary>
    public int Length { get; private set; }

    /// <summary>The bytes written.</summary>
    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, Length);

    public void Dispose()
    {
        LargeBytes.ReturnShared(_bytes);
        _bytes = [];
        Length = 0;
    }

    /// <summary>Discards everything written.</summary>
    public void Clear() => Length = 0;

    /// <summary>Appends bytes without escaping.</summary>
    public JsonBuffer Raw(ReadOnlySpan<byte> bytes)
    {
        for (; Drain is not null && bytes.Length > DrainedBytes; bytes = bytes[DrainedBytes..]) Raw(bytes[..DrainedBytes]);
        bytes.CopyTo(Reserve(bytes.Length));
        Length += bytes.Length;
        return this;
    }

    /// <summary>Appends one byte without escaping.</summary>
    public JsonBuffer Raw(byte value)
    {
        Reserve(1)[0] = value;
        Length++;
        return this;
    }

    /// <summary>Appends a number.</summary>
    public JsonBuffer Number<T>(T value)
        where T : IUtf8SpanFormattable
    {
        value.TryFormat(Reserve(48), out var length, default, System.Globalization.CultureInfo.InvariantCulture);
        Length += length;
        return this;
    }

    /// <summary>Appends true or false.</summary>
    public JsonBuffer Boolean(bool value) => Raw(value ? "true"u8 : "false"u8);

    /// <summary>Appends a string.</summary>
    public JsonBuffer String(string text)
    {
        var bytesMax = Encoding.UTF8.GetMaxByteCount(text.Length);
        if (bytesMax <= 512)
        {
            Span<byte> utf8 = stackalloc byte[512];
            return String(utf8[..Encoding.UTF8.GetBytes(text, utf8)]);
        }

        return String(Encoding.UTF8.GetBytes(text));
    }

    /// <summary>Appends a string given as UTF-8. Invalid UTF-8 is replaced.</summary>
    public JsonBuffer String(ReadOnlySpan<byte> utf8)
    {
        Raw((byte)'"');
        if (!Utf8.IsValid(utf8)) utf8 = Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(utf8));
        Escape(utf8);
        return Raw((byte)'"');
    }

    /// <summary>Appends a string, given as valid UTF-8, with only the escapes that JSON requires.</summary>
    public JsonBuffer ShortestString(ReadOnlySpan<byte> utf8)
    {
        Raw((byte)'"');
        Escape(utf8, Allowed);
        return Raw((byte)'"');
    }

    /// <summary>Appends a string, or <c>{"base64":"/w=="}</c> if the bytes are not UTF-8.</summary>
    public JsonBuffer Bytes(ReadOnlySpan<byte> bytes) => Utf8.IsValid(bytes) ? String(bytes) : Raw("{\"base64\":"u8).String(Convert.ToBase64String(bytes)).Raw((byte)'}');

    /// <summary>Appends the name of a member and a colon, with a comma before it if it is not the first member.</summary>
    public JsonBuffer Name(ReadOnlySpan<byte> name)
    {
        Comma();
        return Raw((byte)'"').Raw(name).Raw("\":"u8);
    }

    /// <summary>Appends a comma, unless an object or array has just been opened.</summary>
    public JsonBuffer Comma() => Length == 0 || _bytes[Length - 1] is (byte)'{' or (byte)'[' ? this : Raw((byte)',');

    /// <summary>Appends the content of a string, given as valid UTF-8, with escapes.</summary>
    internal void Escape(ReadOnlySpan<byte> utf8) => Escape(utf8, Plain);

    private void Escape(ReadOnlySpan<byte> utf8, SearchValues<byte> plain)
    {
        while (true)
        {
            var next = utf8.IndexOfAnyExcept(plain);
            if (next < 0)
            {
                Raw(utf8);
                return;
            }

            Raw(utf8[..next]);
            _ = Rune.DecodeFromUtf8(utf8[next..], out var rune, out var length);
            EscapeOne(rune);
            utf8 = utf8[(next + length)..];
        }
    }

    private void EscapeOne(Rune rune)
    {
        if (rune.IsAscii && "\"\\\n\r\t\b\f"u8.IndexOf((byte)rune.Value) is >= 0 and var shortForm)
        {
            Raw((byte)'\\').Raw("\"\\nrtbf"u8[shortForm]);
            return;
        }

        Span<char> units = stackalloc char[2];
        foreach (var unit in units[..rune.EncodeToUtf16(units)])
        {
            Raw("\\u"u8);
            ((int)unit).TryFormat(Reserve(4), out _, "x4", System.Globalization.CultureInfo.InvariantCulture);
            Length += 4;
        }
    }

    private Span<byte> Reserve(int count)
    {
        if (Drain is not null && Length >= DrainedBytes)
        {
            // Comma needs the last byte.
            Drain(Written[..^1]);
            _bytes[0] = _bytes[Length - 1];
            Length = 1;
        }

        if (_bytes.Length - Length < count)
        {
            var length = (int)Math.Min(Array.MaxLength, Math.Max((long)Length + count, 2L * _bytes.Length));
            var larger = LargeBytes.RentShared(length);
            _bytes.AsSpan(0, Length).CopyTo(larger);
            LargeBytes.ReturnShared(_bytes);
            _bytes = larger;
        }

        return _bytes.AsSpan(Length);
    }
}
