using GossipCluster.Cli.Processes;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Processes;

public sealed class ServeCommandTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("gossip test ü ").FullName;
    private readonly PortRange _ports = PortRange.Take();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string[] Arguments =>
    [
        "serve", "--name", "n1", "--data", _folder, "--seeds", "",
        "--http", $"http://127.0.0.1:{_ports.First}", "--remote", $"127.0.0.1:{_ports.First + 1}",
    ];

    [Quick]
    [Fact]
    public async Task The_process_becomes_the_node_and_stops_cleanly_on_SIGTERM()
    {
        using var node = new GossipProcess(Arguments);
        Assert.StartsWith("n1 serves", await node.LineAsync(Cancel), StringComparison.Ordinal);
        using var http = new HttpClient();
        var ready = $"http://127.0.0.1:{_ports.First}/health/ready";
        await Eventually.EqualAsync("ready\n", cancel => http.GetStringAsync(ready, cancel), TimeSpan.FromMinutes(2), Cancel);

        Assert.Contains($"{StandIns.Binary}\0--name\0n1\0--data\0{_folder}", Platform.CommandLineOf(node.Id), StringComparison.Ordinal);
        Platform.Terminate(node.Id);

        Assert.Equal((ExitCode.Done, "n1 stopped\n", ""), await node.EndAsync(Cancel));
    }

    [Fact]
    public async Task The_node_gets_the_environment_and_sets_the_exit_code()
    {
        using var node = new GossipProcess(Arguments, ("STAND_IN_DIES", "n1"));

        Assert.Equal((7, "", "This stand-in was told to die.\n"), await node.EndAsync(Cancel));
    }

    [Quick]
    [Fact]
    public async Task Help_lists_the_options_of_the_node()
    {
        using var node = new GossipProcess(["serve", "--help"], (NodeBinary.Variable, ProcessCluster.BuiltAlong));

        var (code, output, _) = await node.EndAsync(Cancel);

        Assert.Equal(ExitCode.Done, code);
        Assert.Contains("--seeds", output, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _ports.Dispose();
        Directory.Delete(_folder, recursive: true);
    }
}
