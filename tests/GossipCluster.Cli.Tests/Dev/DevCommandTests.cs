using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Dev;

public sealed class DevCommandTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);
    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-test-").FullName;
    private readonly PortRange _ports = PortRange.Take();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    // The dashboard takes the port below.
    private int HttpPort => _ports.First + 1;

    [Theory]
    [InlineData("SIGINT")]
    [InlineData("SIGTERM")]
    public async Task A_signal_stops_all_nodes_cleanly(string signal)
    {
        using var dev = Dev();
        var pids = Pids(await dev.EventAsync("ready", Cancel));
        Assert.Equal(3, pids.Length);

        if (signal == "SIGINT") Platform.Interrupt(dev.Id);
        else Platform.Terminate(dev.Id);
        var stopped = await dev.EventAsync("stopped", Cancel);
        var (code, _, errors) = await dev.EndAsync(Cancel);

        Assert.Equal((ExitCode.Done, ""), (code, errors));
        Assert.All(stopped.GetProperty("nodes").EnumerateArray(), node => Assert.Equal("stopped", node.GetProperty("status").GetString()));
        Assert.All(pids, pid => Assert.False(IsRunning(pid)));
        Assert.Contains("n1 stopped", File.ReadAllText(Path.Combine(_folder, "logs", "n1.log")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Origin", "http://evil.example", false)]
    [InlineData("Host", "evil.example", false)]
    [InlineData("Accept", "*/*", true)]
    public async Task Only_the_dashboard_kills_nodes_and_that_is_no_failure(string header, string value, bool kills)
    {
        using var dev = Dev();
        var ready = await dev.EventAsync("ready", Cancel);
        using var http = new HttpClient { BaseAddress = new Uri(ready.GetProperty("dashboard").GetString()!), DefaultRequestHeaders = { { header, value } } };

        using var answer = await http.PostAsync("/dev/n1/kill", null, Cancel);

        Assert.Equal((kills, !kills), (answer.IsSuccessStatusCode, IsRunning(Pids(ready)[0])));
        Platform.Terminate(dev.Id);
        Assert.Equal(ExitCode.Done, (await dev.EndAsync(Cancel)).Code);
    }

    [Fact]
    public async Task The_dashboard_is_on_the_port_below_the_first_node_or_on_the_chosen_one()
    {
        Assert.Equal(_ports.First, await DashboardPortAsync());
        Assert.Equal(_ports.First + 7, await DashboardPortAsync("--dashboard-port", $"{_ports.First + 7}"));
    }

    [Fact]
    public async Task If_the_port_of_the_dashboard_is_in_use_only_a_chosen_one_is_an_error()
    {
        using var other = new TcpListener(IPAddress.Loopback, _ports.First);
        other.Start();

        Assert.NotEqual(_ports.First, await DashboardPortAsync());
        using var dev = Dev("--dashboard-port", $"{_ports.First}");
        var (code, _, errors) = await dev.EndAsync(Cancel);
        Assert.Equal(ExitCode.Failed, code);
        Assert.Contains("--dashboard-port", errors, StringComparison.Ordinal);
    }

    // Like `gossip dev &` in a script.
    [Fact]
    public async Task A_background_job_of_a_script_stops_on_SIGINT_too()
    {
        LongTests.Require();
        using var dev = new GossipProcess(Arguments("json"), ignoresInterrupt: true);
        await dev.EventAsync("ready", Cancel);

        Platform.Interrupt(dev.Id);
        await dev.EventAsync("stopped", Cancel);

        Assert.Equal(ExitCode.Done, (await dev.EndAsync(Cancel)).Code);
    }

    [Fact]
    public async Task Nodes_answer_on_the_IPv6_loopback_address_too()
    {
        LongTests.Require();
        Assert.SkipUnless(Socket.OSSupportsIPv6, "This machine has no IPv6.");
        using var dev = Dev();
        await dev.EventAsync("ready", Cancel);
        using var http = new HttpClient();

        foreach (var host in (string[])["127.0.0.1", "[::1]", "localhost"])
        {
            Assert.Equal("ready\n", await http.GetStringAsync(new Uri($"http://{host}:{HttpPort}/health/ready"), Cancel));
        }
    }

    [Fact]
    public async Task No_node_is_left_behind_when_the_command_is_killed()
    {
        LongTests.Require();
        using var dev = Dev();
        var pids = Pids(await dev.EventAsync("ready", Cancel));

        Platform.Kill(dev.Id);

        await Eventually.TrueAsync(_ => Task.FromResult(pids.Any(IsRunning) ? "nodes still run" : null), TimeSpan.FromSeconds(5), Cancel);
    }

    [Fact]
    public async Task A_node_that_dies_is_reported_and_the_others_keep_running()
    {
        using var dev = Dev();
        var pids = Pids(await dev.EventAsync("ready", Cancel));

        Platform.Kill(pids[1]);
        var died = await dev.EventAsync("died", Cancel);
        Platform.Terminate(dev.Id);
        var (code, _, _) = await dev.EndAsync(Cancel);

        Assert.Equal("n2", died.GetProperty("node").GetString());
        Assert.Equal(["ready", "stopped by itself, signal 9", "ready"], died.GetProperty("nodes").EnumerateArray().Select(node => node.GetProperty("status").GetString()));
        Assert.Equal(ExitCode.WithFailures, code);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(1)]
    public async Task A_node_that_has_ended_can_be_restarted(int count)
    {
        LongTests.Require();
        using var dev = Dev("--nodes", $"{count}");
        var pids = Pids(await dev.EventAsync("ready", Cancel));
        Platform.Kill(pids[^1]);
        await dev.EventAsync("died", Cancel);

        using var start = new GossipProcess(["dev", "start", "--data", _folder]);
        var again = Pids(await dev.EventAsync("ready", Cancel));

        Assert.Equal((ExitCode.Done, $"n{count}: ready\n", ""), await start.EndAsync(Cancel));
        Assert.Equal(pids[..^1], again[..^1]);
        Assert.True(IsRunning(again[^1]));
        Platform.Terminate(dev.Id);
        Assert.Equal(ExitCode.Done, (await dev.EndAsync(Cancel)).Code);
    }

    [Fact]
    public async Task The_ports_for_Redis_clients_are_shown()
    {
        using var redis = PortRange.Take();
        using var dev = new GossipProcess([.. Arguments("text"), "--nodes", "2", "--redis-port", $"{redis.First}"]);

        var shown = await LineAsync(dev, line => line.StartsWith("Redis clients", StringComparison.Ordinal));

        Assert.EndsWith($": {redis.First}, {redis.First + 1}", shown, StringComparison.Ordinal);
        Platform.Terminate(dev.Id);
        await dev.EndAsync(Cancel);
    }

    [Fact]
    public async Task The_recommended_command_restarts_the_node()
    {
        const string Hint = "To start it again, run in another terminal: ";
        using var dev = new GossipProcess([.. Arguments("text"), "--nodes", "1"]);
        var row = await LineAsync(dev, line => line.StartsWith("n1 ", StringComparison.Ordinal) && line.Contains(" ready", StringComparison.Ordinal));
        Platform.Kill(int.Parse(row.Split(' ', StringSplitOptions.RemoveEmptyEntries)[2], CultureInfo.InvariantCulture));
        var hint = await LineAsync(dev, line => line.StartsWith(Hint, StringComparison.Ordinal));

        var shell = Platform.Shell(hint[Hint.Length..]);
        using var start = Platform.Start(
            new ProcessStartInfo(shell[0], shell[1..]) { RedirectStandardOutput = true, UseShellExecute = false });

        Assert.Equal("n1: ready\n", await start.StandardOutput.ReadToEndAsync(Cancel));
        Platform.Terminate(dev.Id);
        await dev.EndAsync(Cancel);
    }

    [Fact]
    public async Task A_failed_restart_is_an_error()
    {
        LongTests.Require();
        using var dev = Dev();
        var pids = Pids(await dev.EventAsync("ready", Cancel));
        Platform.Kill(pids[1]);
        await dev.EventAsync("died", Cancel);
        using var other = new TcpListener(IPAddress.Loopback, HttpPort + 1);
        other.Start();

        using var start = new GossipProcess(["dev", "start", "--data", _folder]);
        var (code, output, errors) = await start.EndAsync(Cancel);

        Assert.Equal((ExitCode.Failed, ""), (code, output));
        Assert.Contains("n2: stopped by itself", errors, StringComparison.Ordinal);
        await dev.EventAsync("died", Cancel);
        Platform.Terminate(dev.Id);
        Assert.Equal(ExitCode.WithFailures, (await dev.EndAsync(Cancel)).Code);
    }

    [Fact]
    public async Task A_restart_needs_a_running_cluster()
    {
        using var start = new GossipProcess(["dev", "start", "--data", _folder]);

        var (code, _, errors) = await start.EndAsync(Cancel);

        Assert.Equal(ExitCode.Failed, code);
        Assert.Contains($"No 'gossip dev' is running with the data directory {_folder}.", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task If_a_node_does_not_start_the_command_fails_and_shows_the_end_of_its_log()
    {
        using var dev = new GossipProcess(Arguments("text"), ("STAND_IN_DIES", "n2"));

        var (code, output, errors) = await dev.EndAsync(Cancel);

        Assert.Equal(ExitCode.Failed, code);
        Assert.True(output.Contains("n2: stopped by itself, exit code 7.", StringComparison.Ordinal), output);
        Assert.Contains("This stand-in was told to die.", output, StringComparison.Ordinal);
        Assert.Contains("The cluster did not start.", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_port_in_use_is_reported_before_any_node_starts()
    {
        using var other = new TcpListener(IPAddress.Loopback, HttpPort + 1);
        other.Start();
        using var dev = Dev();

        var (code, output, errors) = await dev.EndAsync(Cancel);

        Assert.Equal((ExitCode.Failed, ""), (code, output));
        Assert.Contains($"Port {HttpPort + 1} on 127.0.0.1 is in use.", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Data_survives_a_restart_and_a_fresh_start_deletes_it()
    {
        LongTests.Require();
        foreach (var (more, expected) in ((string, long)[])[("--output=json", 1), ("--output=json", 2), ("--fresh", 1)])
        {
            using var dev = Dev(more);
            await dev.EventAsync("ready", Cancel);
            using var client = new Client.GossipClusterClient($"http://127.0.0.1:{HttpPort}");

            await client.Counters.IncrementAsync("pages", "home", cancel: Cancel);
            var read = await client.Counters.ReadAsync("pages", "home", cancel: Cancel);
            Platform.Terminate(dev.Id);
            await dev.EndAsync(Cancel);

            Assert.Equal(expected, read.Value);
        }
    }

    [Fact]
    public async Task An_invalid_argument_is_a_usage_error()
    {
        using var dev = new GossipProcess(["dev", "--nodes", "many"]);

        var (code, _, errors) = await dev.EndAsync(Cancel);

        Assert.Equal(ExitCode.Usage, code);
        Assert.Contains("--nodes", errors, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _ports.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static int[] Pids(JsonElement ready) => [.. ready.GetProperty("nodes").EnumerateArray().Select(node => node.GetProperty("pid").GetInt32())];

    private static bool IsRunning(int pid)
    {
        try
        {
            using var process = Process.GetProcessById(pid);
            return !process.HasExited;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }

    private static async Task<string> LineAsync(GossipProcess process, Func<string, bool> isIt)
    {
        while (true)
        {
            var line = await process.LineAsync(Cancel) ?? throw new InvalidOperationException("gossip ended without the expected line.");
            if (isIt(line.Trim())) return line.Trim();
        }
    }

    private async Task<int> DashboardPortAsync(params string[] more)
    {
        using var dev = Dev(["--nodes", "1", .. more]);
        var ready = await dev.EventAsync("ready", Cancel);
        Platform.Terminate(dev.Id);
        await dev.EndAsync(Cancel);
        return new Uri(ready.GetProperty("dashboard").GetString()!).Port;
    }

    private GossipProcess Dev(params string[] more) => new([.. Arguments("json"), .. more.Except(["--output=json"], StringComparer.Ordinal)]);

    private string[] Arguments(string output) =>
    [
        "dev", "--data", _folder, "--output", output,
        "--port", HttpPort.ToString(CultureInfo.InvariantCulture),
        "--remote-port", (HttpPort + 3).ToString(CultureInfo.InvariantCulture),
    ];
}
