using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace GossipCluster.Client.Differences;

/// <summary>A writer of JSON that a thread uses again. A new one would take several kilobytes for each small document.</summary>
internal sealed class JsonScratch : IDisposable
{
    private const int KeptBytesMax = 32 << 10;

    // A node drops unnecessary escapes too, so most equal values have equal texts.
    private static readonly JsonWriterOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    [ThreadStatic]
    private static JsonScratch? _free;

    private readonly ArrayBufferWriter<byte> _text = new();

    private JsonScratch() => Writer = new Utf8JsonWriter(_text, Readable);

    public Utf8JsonWriter Writer { get; }

    /// <summary>A getter can write another object meanwhile, so nobody else gets this one until it has finished.</summary>
    public static JsonScratch Take()
    {
        var scratch = _free ?? new JsonScratch();
        _free = null;
        return scratch;
    }

    /// <summary>Returns a copy of what was written.</summary>
    public JsonElement Finish()
    {
        Writer.Flush();
        return JsonElement.Parse(_text.WrittenSpan);
    }

    public void Dispose()
    {
        Writer.Reset();
        _text.ResetWrittenCount();
        if (_text.Capacity <= KeptBytesMax) _free = this;
    }
}
