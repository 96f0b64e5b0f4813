using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace GossipCluster.Node.Logging;

/// <summary>Writes each log event as a line of text: time, level, source and message. Further lines, such as a stack trace, are indented.</summary>
internal sealed class LineFormatter(TimeProvider clock) : ConsoleFormatter(LogLine.FormatterOf(Format))
{
    /// <summary>The value of <c>--log-format</c> for this format.</summary>
    public const string Format = "line";

    // Its entries are searched line by line, and a line break in them can only come from a name.
    private const string AuditSource = "audit";

    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        var (source, message) = LogLine.Of(logEntry);
        var time = clock.GetUtcNow().ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);
        var text = source == AuditSource ? LogLine.OneLine(message) : Indent(message);
        textWriter.WriteLine($"{time} {LogLine.NameOf(logEntry.LogLevel)} {LogLine.OneLine(source)}: {text}");
        if (logEntry.Exception is { } error && !message.Contains(error.Message, StringComparison.Ordinal)) textWriter.WriteLine($"    {Indent(error.ToString())}");
    }

    /// <summary>Messages can contain names that clients chose. Without the indentation, one of them could look like another event.</summary>
    private static string Indent(string text) =>
        string.Join($"{Environment.NewLine}    ", text.Split(["\r\n", "\n"], StringSplitOptions.None).Select(LogLine.OneLine));
}
