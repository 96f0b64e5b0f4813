using System.Text.Json;
using GossipCluster.Node.Logging;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace GossipCluster.Node.Tests.Logging;

/// <summary>Writes one event in both formats. <c>NodeProcessSpec</c> tests the events of Akka with a real process.</summary>
public sealed class FormatterTests
{
    private const string Source = "akka.tcp://gossip-cluster@127.0.0.1:4053/user/gossip/links";

    private static readonly KeyValuePair<string, object?>[] Parts =
        [new("LogSource", Source), new("Node", "n2"), new("Count", 3), new("Quoted", "a \"b\"\nc"), new("Nothing", null), new("{OriginalFormat}", "{Node} ...")];

    [Fact]
    public void A_JSON_event_is_one_line_with_named_parts()
    {
        var line = Format(new JsonFormatter(TimeProvider.System), new InvalidOperationException("too much"));

        Assert.Equal(1, line.Count(c => c == '\n'));
        var json = JsonDocument.Parse(line).RootElement;
        Assert.Equal(["time", "level", "source", "message", "parts", "error"], json.EnumerateObject().Select(member => member.Name));
        Assert.Equal(("warn", "gossip/links", "n2 is odd"), (json.GetProperty("level").GetString(), json.GetProperty("source").GetString(), json.GetProperty("message").GetString()));
        Assert.Equal("""{"Node":"n2","Count":3,"Quoted":"a \"b\"\nc","Nothing":null}""", json.GetProperty("parts").GetRawText());
        Assert.Contains("too much", json.GetProperty("error").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_line_format_has_time_level_source_and_message() =>
        Assert.Matches("^[-0-9]{10}T[:.0-9]{12}Z warn gossip/links: n2 is odd\n$", Format(new LineFormatter(TimeProvider.System), null).ReplaceLineEndings("\n"));

    /// <summary>A client can choose names that look like another line of the log.</summary>
    [Fact]
    public void Further_lines_of_a_message_are_indented()
    {
        using var text = new StringWriter();
        var entry = new LogEntry<string>(LogLevel.Warning, "links", default, "x", null, (_, _) => "x\r\n2026 fatal: it\u001b is gone");
        new LineFormatter(TimeProvider.System).Write(entry, null, text);
        Assert.EndsWith(
            "links: x\n    2026 fatal: it\\u001b is gone\n", text.ToString().ReplaceLineEndings("\n"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0x1b)]
    [InlineData(0x7f)]
    [InlineData(0x85)]
    [InlineData(0x9b)]
    [InlineData(0x2028)]
    [InlineData(0x202e)]
    public void No_part_of_an_event_can_send_commands_to_a_terminal(int code)
    {
        var name = $"a{(char)code}b";
        KeyValuePair<string, object?>[] parts = [new("Key", name)];
        var entry = new LogEntry<object>(LogLevel.Error, name, default, parts, new IOException(name + "!"), (_, _) => name);
        using StringWriter line = new(), json = new();

        new LineFormatter(TimeProvider.System).Write(entry, null, line);
        new JsonFormatter(TimeProvider.System).Write(entry, null, json);

        Assert.DoesNotContain((char)code, $"{line}{json}");
        Assert.Equal(name, JsonElement.Parse(json.ToString()).GetProperty("message").GetString());
    }

    [Fact]
    public void An_entry_of_the_audit_log_has_one_line()
    {
        using var text = new StringWriter();
        var entry = new LogEntry<string>(LogLevel.Information, "audit", default, "", null, (_, _) => "a change of sets/a\nb: done");

        new LineFormatter(TimeProvider.System).Write(entry, null, text);

        Assert.EndsWith("audit: a change of sets/a\\u000ab: done", text.ToString().TrimEnd(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Source, LogLevel.Debug, true)]
    [InlineData("akka://gossip-cluster/system/cluster", LogLevel.Information, false)]
    [InlineData("akka://gossip-cluster/system/cluster", LogLevel.Warning, true)]
    [InlineData("remoting", LogLevel.Warning, false)]
    [InlineData("akka://gossip-cluster/system/endpointManager/reliableEndpointWriter-1", LogLevel.Error, false)]
    public void Repeated_messages_of_Akka_are_not_logged(string source, LogLevel level, bool isTold)
    {
        using var heard = new Heard();
        using var quiet = new QuietLoggerFactory(heard);

        KeyValuePair<string, object?>[] parts = [new("LogSource", source)];
        quiet.CreateLogger("Akka").Log(level, default, parts, null, (_, _) => "said");

        Assert.Equal(isTold, heard.Count == 1);
    }

    private static string Format(ConsoleFormatter formatter, Exception? error)
    {
        using var text = new StringWriter();
        formatter.Write(
            new LogEntry<KeyValuePair<string, object?>[]>(LogLevel.Warning, "Akka.Actor.ActorSystem", default, Parts, error, (_, _) => $"[WARNING][now][Thread 1][{Source}] n2 is odd"), null, text);
        return text.ToString();
    }

    private sealed class Heard : ILoggerFactory, ILogger
    {
        public int Count { get; private set; }

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider)
        {
        }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) => Count++;

        public void Dispose()
        {
        }
    }
}
