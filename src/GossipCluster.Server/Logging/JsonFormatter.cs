using System.Buffers;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace GossipCluster.Node.Logging;

/// <summary>Writes each log event as one JSON object on one line: the content of <see cref="LineFormatter"/> and the values in the message by name.</summary>
internal sealed class JsonFormatter(TimeProvider clock) : ConsoleFormatter(LogLine.FormatterOf(Format))
{
    /// <summary>The value of <c>--log-format</c> for this format.</summary>
    public const string Format = "json";

    private const string TemplateKey = "{OriginalFormat}";

    // Values that are already in the line or not of interest. Akka gives values without a name a number.
    private static readonly HashSet<string> Left = new(StringComparer.Ordinal) { QuietLoggerFactory.SourceKey, "ActorPath", "Timestamp", "Thread", "ThreadId", "LogLevel", "Message" };

    private static readonly JsonWriterOptions Options = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        var (source, message) = LogLine.Of(logEntry);
        var bytes = new ArrayBufferWriter<byte>(512);
        using (var json = new Utf8JsonWriter(bytes, Options))
        {
            json.WriteStartObject();
            json.WriteString("time", clock.GetUtcNow().ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture));
            json.WriteString("level", LogLine.NameOf(logEntry.LogLevel));
            json.WriteString("source", source);
            json.WriteString("message", message);
            if (logEntry.State is IEnumerable<KeyValuePair<string, object?>> parts) WriteParts(json, parts);
            if (logEntry.Exception is { } error) json.WriteString("error", error.ToString());
            if (Activity.Current is { Recorded: true } span) json.WriteString("trace", span.TraceId.ToHexString());
            json.WriteEndObject();
        }

        // The writer keeps characters that change the writing direction. Their escapes are valid JSON.
        textWriter.WriteLine(LogLine.OneLine(Encoding.UTF8.GetString(bytes.WrittenSpan)));
    }

    private static void WriteParts(Utf8JsonWriter json, IEnumerable<KeyValuePair<string, object?>> parts)
    {
        var named = parts.Where(part => part.Key != TemplateKey && !Left.Contains(part.Key)).DistinctBy(part => part.Key, StringComparer.Ordinal).ToList();
        if (named.Count == 0) return;
        json.WriteStartObject("parts");
        foreach (var (name, value) in named)
        {
            switch (value)
            {
                case null:
                    json.WriteNull(name);
                    break;
                case bool truth:
                    json.WriteBoolean(name, truth);
                    break;
                case int or long or short or byte or uint:
                    json.WriteNumber(name, Convert.ToInt64(value, CultureInfo.InvariantCulture));
                    break;
                default:
                    json.WriteString(name, Convert.ToString(value, CultureInfo.InvariantCulture));
                    break;
            }
        }

        json.WriteEndObject();
    }
}
