using System.Globalization;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>Receives what a node in the process of the tests would print if it were a program.</summary>
internal sealed class LogFile : IDisposable
{
    private readonly Lock _lock = new();
    private StreamWriter? _writer;

    public LogFile(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        _writer = new StreamWriter(new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite)) { AutoFlush = true };
    }

    /// <summary>The text of a log that a node may still be writing. Empty if the node has never started.</summary>
    public static string Read(string path)
    {
        if (!File.Exists(path)) return string.Empty;

        using var reader = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return reader.ReadToEnd();
    }

    /// <summary>Text that arrives after the end of the node is dropped.</summary>
    public void Write(string text)
    {
        lock (_lock) _writer?.Write(text);
    }

    public ILoggerProvider ProviderFor(ConsoleFormatter formatter) => new Provider(this, formatter);

    public void Dispose()
    {
        lock (_lock)
        {
            _writer?.Dispose();
            _writer = null;
        }
    }

    private sealed class Provider(LogFile file, ConsoleFormatter formatter) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => new Logger(file, formatter, categoryName);

        public void Dispose()
        {
            // The run owns the file.
        }
    }

    private sealed class Logger(LogFile file, ConsoleFormatter format, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            using var text = new StringWriter(CultureInfo.InvariantCulture);
            format.Write(new LogEntry<TState>(logLevel, category, eventId, state, exception, formatter), scopeProvider: null, text);
            file.Write(text.ToString());
        }
    }
}
