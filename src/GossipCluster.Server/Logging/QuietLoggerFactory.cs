namespace GossipCluster.Node.Logging;

/// <summary>Filters the log events of Akka: warnings and errors of its own actors, errors of its remoting, and nothing of its connections.</summary>
/// <remarks>Akka.Remote reports a dead node again every second. The node's own links report it once.</remarks>
internal sealed class QuietLoggerFactory(ILoggerFactory inner) : ILoggerFactory
{
    // The name of the source in the state of an Akka log event.
    internal const string SourceKey = "LogSource";

    public ILogger CreateLogger(string categoryName) => new QuietLogger(inner.CreateLogger(categoryName));

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    /// <summary>Does nothing, because the inner factory belongs to the process and outlives an ActorSystem.</summary>
    public void Dispose()
    {
    }

    /// <summary>The actor or part of Akka that an event comes from; null if the event is not from Akka.</summary>
    internal static string? SourceOf<TState>(TState state)
    {
        if (state is not IEnumerable<KeyValuePair<string, object?>> parts) return null;
        foreach (var (key, value) in parts)
        {
            if (key == SourceKey) return value?.ToString();
        }

        return null;
    }

    private static LogLevel LevelMinOf(string source)
    {
        if (source.Contains("/user/", StringComparison.Ordinal)) return LogLevel.Trace;
        if (source.Contains("/system/endpointManager", StringComparison.Ordinal) || source.Contains("/system/transports", StringComparison.Ordinal)) return LogLevel.Critical;
        return source.StartsWith("remoting", StringComparison.Ordinal) || source.StartsWith("TcpTransport", StringComparison.Ordinal) ? LogLevel.Error : LogLevel.Warning;
    }

    private sealed class QuietLogger(ILogger inner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (SourceOf(state) is { } source && logLevel < LevelMinOf(source)) return;
            inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
