using GossipCluster.Commands;
using Microsoft.Extensions.Logging.Abstractions;

namespace GossipCluster.Node.Logging;

/// <summary>The source and message of a log event, the same for every format.</summary>
/// <param name="Source">The path of the actor without its address, or the class.</param>
/// <param name="Message">The message without the prefix of Akka, which repeats the other parts.</param>
internal readonly record struct LogLine(string Source, string Message)
{
    public static LogLine Of<TState>(in LogEntry<TState> entry)
    {
        var message = entry.Formatter(entry.State, entry.Exception).TrimEnd();
        if (QuietLoggerFactory.SourceOf(entry.State) is not { } source) return new LogLine(entry.Category, message);
        var end = message.IndexOf($"[{source}] ", StringComparison.Ordinal);
        return new LogLine(ShortNameOf(source), end >= 0 ? message[(end + source.Length + 3)..] : message);
    }

    /// <summary>The name under which a format is registered. The prefix avoids a conflict with .NET's own "json" formatter, which does not know Akka's events.</summary>
    public static string FormatterOf(string format) => $"gossip-{format}";

    public static string NameOf(LogLevel level) => level switch
    {
        LogLevel.Trace => "trace",
        LogLevel.Debug => "debug",
        LogLevel.Information => "info",
        LogLevel.Warning => "warn",
        LogLevel.Error => "error",
        _ => "fatal",
    };

    /// <summary>Escapes control characters, so that text stays on one line whatever names from clients it contains.</summary>
    public static string OneLine(string text) => Printable.Line(text);

    private static string ShortNameOf(string source)
    {
        var user = source.IndexOf("/user/", StringComparison.Ordinal);
        return user >= 0 ? source[(user + 6)..] : source;
    }
}
