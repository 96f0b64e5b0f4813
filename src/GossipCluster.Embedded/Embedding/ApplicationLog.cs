using GossipCluster.Node.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace GossipCluster.Node.Embedding;

/// <summary>Writes the node's log to the application's loggers, in categories such as <c>GossipCluster.links</c>.</summary>
/// <remarks>All categories begin alike, so that one setting controls the node's log.</remarks>
internal sealed class ApplicationLog(ILoggerFactory loggers) : ILoggerProvider
{
    private const string Prefix = "GossipCluster.";

    // The root actor. Its parts have names such as gossip/links.
    private const string Root = "gossip";

    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("Akka.", StringComparison.Ordinal) ? new AkkaLogger(this, categoryName) : LoggerOf(categoryName);

    public void Dispose()
    {
        // The application owns the loggers.
    }

    private SpellingLogger LoggerOf(string name) => new(loggers.CreateLogger(CategoryOf(name)));

    private static string CategoryOf(string name) => name.Split('#')[0].Split('/') switch
    {
        // A part shares its category with its children, because the factory never forgets a category.
        [Root, var part, ..] => Prefix + part,
        _ when name.StartsWith(Root, StringComparison.Ordinal) => Prefix + "Node",
        _ => name.StartsWith(Prefix, StringComparison.Ordinal) ? name : Prefix + name,
    };

    /// <summary>Warnings and errors name the settings that help, and an application spells these in its own way.</summary>
    private sealed class SpellingLogger(ILogger inner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (logLevel < LogLevel.Warning) inner.Log(logLevel, eventId, state, exception, formatter);
            else inner.Log(logLevel, eventId, state, exception, (_, _) => SettingSpelling.Of(formatter(state, exception)));
        }
    }

    /// <summary>Removes level, time, thread and address from the messages of actors. The application writes its own prefix.</summary>
    private sealed class AkkaLogger(ApplicationLog log, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => log.LoggerOf(category).BeginScope(state);

        // The category depends on the event.
        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            var (source, message) = LogLine.Of(new LogEntry<TState>(logLevel, category, eventId, state, exception, formatter));
            var logger = log.LoggerOf(source.StartsWith(Root, StringComparison.Ordinal) ? source : category);
            logger.Log(logLevel, eventId, state, exception, (_, _) => message);
        }
    }
}
