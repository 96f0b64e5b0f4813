using System.CommandLine;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using GossipCluster.Cli.Bench;
using GossipCluster.Cli.Palettes;
using GossipCluster.MultiNode.TestKit;
using Spectre.Console;

namespace GossipCluster.Cli.Tests.Palettes;

/// <summary>Words on the command line and text in the output, without a node.</summary>
/// <remarks>These tests replace the console of the process, so no other test runs beside them.</remarks>
[CollectionDefinition(nameof(CommandLineTests), DisableParallelization = true)]
[Collection(nameof(CommandLineTests))]
public sealed class CommandLineTests : IDisposable
{
    private readonly TextWriter _errorsBefore = Console.Error;
    private readonly TextWriter _outputBefore = Console.Out;
    private readonly StringWriter _printed = new();

    // Bound but not listening: it refuses connections, and no other program can take its port.
    private readonly Socket _closed = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public CommandLineTests()
    {
        _closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Console.SetError(_printed);
        Console.SetOut(_printed);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private Uri Node => new($"http://{_closed.LocalEndPoint}");

    public void Dispose()
    {
        Console.SetError(_errorsBefore);
        Console.SetOut(_outputBefore);
        _printed.Dispose();
        _closed.Dispose();
    }

    [Fact]
    public async Task A_word_with_an_at_sign_is_not_the_name_of_a_file()
    {
        var (word, read) = (new Argument<string>("WORD"), string.Empty);
        var root = new RootCommand { word };
        root.SetAction(parsed => read = parsed.GetValue(word));

        await CommandRunner.RunAsync(root, ["@alice"], Cancel);

        Assert.Equal("@alice", read);
    }

    [Fact]
    public void Cells_of_a_table_are_neither_markup_nor_emoji()
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(_printed), Ansi = AnsiSupport.No });
        console.Profile.Width = 80;

        console.Write(ConsoleOutput.TableOf(["name"], [["user:key:1 [red]"]]));

        Assert.Contains("user:key:1 [red]", _printed.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dev", "--data", "")]
    [InlineData("dev", "start", "--data", "")]
    public async Task An_empty_directory_is_an_error_of_the_command_line(params string[] words) =>
        Assert.Equal(ExitCode.Usage, await CommandRunner.RunAsync(GossipCommand.Create(Node), words, Cancel));

    [Fact]
    public async Task Bench_refuses_requests_that_do_not_fit_into_memory()
    {
        string[] words = ["bench", "--node", $"{Node}", "--type", "sets", "--batch", "10000", "--value-size", "1000000"];

        Assert.Equal(ExitCode.Usage, await CommandRunner.RunAsync(GossipCommand.Create(Node), words, Cancel));
        Assert.Contains("Lower --batch", _printed.ToString(), StringComparison.Ordinal);
    }

    [Slow]
    [Fact]
    public async Task No_generated_command_line_ends_in_an_exception_or_in_a_control_character()
    {
        string[] values =
            ["", "a", "=", ",", "-1", "0", "NaN", "1e999", "99999999999999999999", "1ms", "\u001b[2J", "[red]", "@a", "--", "ü", "true"];
        var root = GossipCommand.Create(Node, isRemote: true);
        root.Add(BenchCommand.Create(_ => Task.FromResult(0)));

        // The others wait for the node, or write files. The address is never generated, so that all requests go to the closed port.
        var commands = root.Subcommands.Where(command => command.Name is not ("watch" or "backup"))
            .SelectMany(top => top.Subcommands.DefaultIfEmpty(top), (top, one) => (Words: $"{top.Name} {one.Name}".Split(' '), one))
            .ToArray();
        var random = new Random(33);
        var lines = Enumerable.Range(0, 400).Select(_ =>
        {
            var (names, command) = commands[random.Next(commands.Length)];
            var words = names.Distinct(StringComparer.Ordinal);
            var options = command.Options.Where(option => option.Name != "--node" && random.Next(4) == 0);
            return (string[])[.. words, .. command.Arguments.Select(_ => Value()),
                .. options.SelectMany(option => new[] { option.Name, Value() })];
        }).ToArray();

        // All at once, because each one pauses between its attempts.
        var failures =
            await Task.WhenAll(lines.Select(line => Record.ExceptionAsync(() => CommandRunner.RunAsync(root, line, Cancel)).AsTask()));

        Assert.All(lines.Zip(failures), run => Assert.True(run.Second is null, $"{string.Join(' ', run.First)}: {run.Second}"));
        Assert.DoesNotContain('\u001b', _printed.ToString());

        string Value() => values[random.Next(values.Length)];
    }

    [Fact]
    public async Task A_watch_ends_with_its_reader_even_if_nothing_changes()
    {
        Platform.RequireUnix("the state of a pipe");
        var start = new ProcessStartInfo("dotnet", [StandIns.Gossip, "watch", "counters", "b", "--node", $"{Node}"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        using var watch = Platform.Start(start);
        try
        {
            watch.StandardOutput.Close();

            await watch.WaitForExitAsync(Cancel).WaitAsync(TimeSpan.FromMinutes(1), Cancel);
            Assert.Equal(ExitCode.Done, watch.ExitCode);
        }
        finally
        {
            watch.Kill();
        }
    }
}
