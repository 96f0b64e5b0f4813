using System.Diagnostics;
using System.Net.Sockets;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests;

/// <summary>Runs nodes as processes: start, ring, clean stop.</summary>
public sealed class NodeProcessSpec : IDisposable
{
    // The start of a process can take 40 s on a busy machine.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    // A stop takes a second, or a few on a busy machine. With the fault that this once had, it took 21 s.
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(18);
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("gossip-node");
    private readonly List<Process> _nodes = [];

    public void Dispose()
    {
        foreach (var node in _nodes)
        {
            node.Kill();
            node.WaitForExit();
            node.Dispose();
        }

        _data.Delete(recursive: true);
    }

    [Fact(DisplayName = "A node with invalid options exits with code 2 and prints one sentence for each error, without a stack trace")]
    public async Task Bad_options()
    {
        var node = Start("--name", "a b", "--weight", "0");

        Assert.Equal(2, await ExitOfAsync(node));
        Assert.Equal(2, (await node.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken)).Trim().Split('\n').Length);

        var unknown = Start("--nonsense");
        Assert.Equal(2, await ExitOfAsync(unknown));
    }

    [Fact(DisplayName = "A node forms a ring with one member, and exits with code 0 on SIGTERM")]
    public async Task A_node_starts_and_stops()
    {
        var node = Start("--name", "n1", "--http", "http://127.0.0.1:0", "--remote", "127.0.0.1:0", "--data", _data.FullName);
        await LineAsync(node, "The ring has 1 members: n1");

        await TimeToStopAsync(node);
    }

    [Fact(DisplayName = "A node stops when its parent process ends")]
    public async Task A_node_follows_its_parent()
    {
        LongTests.Require();
        using var parent = Platform.Start("sleep", "300");
        var node = Start(
            "--name", "n1", "--http", "http://127.0.0.1:0", "--remote", "127.0.0.1:0",
            "--data", _data.FullName, "--parent", $"{parent.Id}", "--log-format", "json");
        var formed = System.Text.Json.JsonDocument.Parse(await LineAsync(node, "The ring has 1 members: n1")).RootElement;
        Assert.Equal(("info", "gossip/metadata"), (formed.GetProperty("level").GetString(), formed.GetProperty("source").GetString()));
        Assert.Equal("""{"Members":1,"Names":"n1"}""", formed.GetProperty("parts").GetRawText());

        parent.Kill();
        await LineAsync(node, "has ended, so this node stops");

        Assert.Equal(0, await ExitOfAsync(node));
    }

    [Fact]
    public async Task A_port_in_use_is_reported_in_one_sentence()
    {
        using var listener = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        listener.Start();
        var node = Start("--name", "n1", "--http", "http://127.0.0.1:0", "--remote", $"{listener.LocalEndpoint}", "--data", _data.FullName);

        Assert.Equal(1, await ExitOfAsync(node));
        var errors = await node.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        var inUse = new SocketException((int)SocketError.AddressAlreadyInUse).Message;
        Assert.Contains($"this node cannot listen on {listener.LocalEndpoint}: {inUse}", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_start_that_fails_ends_the_process_with_a_message()
    {
        LongTests.Require();
        using var listener = new TcpListener(System.Net.IPAddress.Loopback, 0);
        listener.Start();
        var node = Start(
            "--name", "n1", "--http", "http://127.0.0.1:0", "--remote", "127.0.0.1:4053",
            "--remote-bind", $"{listener.LocalEndpoint}", "--data", _data.FullName);

        Assert.Equal(ExitCode.Failed, await ExitOfAsync(node));
        var errors = await node.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        Assert.Contains("--remote-bind: this node cannot listen on", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_ActorSystem_that_cannot_start_ends_the_process_with_a_message()
    {
        LongTests.Require();
        var file = Path.Combine(_data.FullName, "node.conf");
        await File.WriteAllTextAsync(file, "akka.actor.default-dispatcher.type = nope", TestContext.Current.CancellationToken);
        var node = Start(
            "--name", "n1", "--http", "http://127.0.0.1:0", "--remote", "127.0.0.1:0", "--config", file, "--data", _data.FullName);

        await LineAsync(node, "Akka.NET refuses a setting, and the process exits with code 1");
        Assert.Equal(ExitCode.Failed, await ExitOfAsync(node));
    }

    // The delays put SIGTERM before, during and after the start of the HTTP server.
    [Theory]
    [InlineData(0)]
    [InlineData(50)]
    [InlineData(100)]
    [InlineData(200)]
    [InlineData(400)]
    [InlineData(800)]
    public async Task SIGTERM_while_a_node_starts_ends_the_process(int milliseconds)
    {
        LongTests.Require();
        using var ports = PortRange.Take();
        var node = Start("--name", "n1", "--http", "http://127.0.0.1:0", "--remote", $"127.0.0.1:{ports.First}", "--data", _data.FullName);
        await ListensAsync(ports.First);
        await Task.Delay(milliseconds, TestContext.Current.CancellationToken);

        Assert.InRange(await TimeToStopAsync(node), TimeSpan.Zero, StopMax);
        Assert.DoesNotContain("   at ", await node.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);
    }

    [Fact]
    public async Task SIGTERM_ends_a_node_whose_first_seed_does_not_answer()
    {
        LongTests.Require();
        var node = Start(
            "--name", "n1", "--http", "http://127.0.0.1:0", "--remote", "127.0.0.1:0",
            "--seeds", "127.0.0.1:1", "--data", _data.FullName);
        await LineAsync(node, "facts from disk");

        Assert.InRange(await TimeToStopAsync(node), TimeSpan.Zero, StopMax);
    }

    [Fact]
    public async Task Nodes_form_a_cluster_over_IPv6()
    {
        LongTests.Require();
        Assert.SkipUnless(Socket.OSSupportsIPv6, "This machine has no IPv6.");
        using var ports = PortRange.Take();
        var seeds = $"[::1]:{ports.First},[::1]:{ports.First + 1}";
        var first = StartOn(0);
        var second = StartOn(1);

        await LineAsync(first, "n2 is reachable");
        await LineAsync(second, "n1 is reachable");

        await Task.WhenAll(TimeToStopAsync(first), TimeToStopAsync(second));

        Process StartOn(int index) => Start(
            "--name", $"n{index + 1}", "--http", "http://[::1]:0", "--remote", $"[::1]:{ports.First + index}", "--seeds", seeds, "--data", Path.Combine(_data.FullName, $"n{index + 1}"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_that_hung_and_was_replaced_exits_when_it_resumes(bool isDowned)
    {
        LongTests.Require();
        using var ports = PortRange.Take();
        var first = StartAs(ports, "n1", 0);
        var second = StartAs(ports, "n2", 1);
        await LineAsync(first, "n2 is reachable");
        await LineAsync(second, "Akka.Cluster has 2 reachable members");
        Platform.Pause(second.Id);

        var replacement = StartAs(ports, "n2", 2);
        await LineAsync(replacement, "n1 is reachable");

        // From then on, the other nodes ignore its ActorSystem, so it starts a new one.
        if (isDowned) await LineAsync(first, "n2 runs in another ActorSystem now: downing its former member");
        Platform.Resume(second.Id);

        await LineAsync(second, $"Another node named n2 runs at akka.tcp://gossip-cluster@127.0.0.1:{ports.First + 2}");
        Assert.Equal(ExitCode.AnotherCluster, await ExitOfAsync(second));
        Assert.False(replacement.HasExited);
        await Task.WhenAll(TimeToStopAsync(first), TimeToStopAsync(replacement));
    }

    [Fact]
    public async Task A_node_that_hung_takes_its_name_back_when_its_replacement_is_gone()
    {
        LongTests.Require();
        using var ports = PortRange.Take();
        var first = StartAs(ports, "n1", 0);
        var second = StartAs(ports, "n2", 1);
        await LineAsync(first, "n2 is reachable");
        await LineAsync(second, "Akka.Cluster has 2 reachable members");
        Platform.Pause(second.Id);
        var replacement = StartAs(ports, "n2", 2);
        await LineAsync(first, "n2 runs in another ActorSystem now: downing its former member");
        replacement.Kill();
        await replacement.WaitForExitAsync(TestContext.Current.CancellationToken);

        Platform.Resume(second.Id);

        await LineAsync(second, "Took over the name n2: the process at ");
        await LineAsync(first, "n2 is reachable");
        await Task.WhenAll(TimeToStopAsync(first), TimeToStopAsync(second));
    }

    [Fact]
    public async Task A_second_node_with_the_same_name_is_refused_until_the_first_one_has_ended()
    {
        LongTests.Require();
        using var ports = PortRange.Take();
        var first = StartAs(ports, "n1", 0);
        var second = StartAs(ports, "n2", 1);
        await LineAsync(first, "n2 is reachable");

        var twin = StartAs(ports, "n2", 2);
        await LineAsync(twin, $"Another node named n2 runs at akka.tcp://gossip-cluster@127.0.0.1:{ports.First + 1}");
        Assert.Equal(ExitCode.AnotherCluster, await ExitOfAsync(twin));

        // A machine that was replaced at once: it has another address and an empty disk.
        second.Kill();
        var replacement = StartAs(ports, "n2", 3);
        await LineAsync(replacement, "n1 is reachable");
        await LineAsync(first, "n2 is reachable");
        await Task.WhenAll(TimeToStopAsync(first), TimeToStopAsync(replacement));
    }

    private Process StartAs(PortRange ports, string name, int index) => Start(
        "--name", name, "--http", "http://127.0.0.1:0", "--remote", $"127.0.0.1:{ports.First + index}", "--seeds", $"127.0.0.1:{ports.First}", "--data", Path.Combine(_data.FullName, $"{index}"));

    private static async Task ListensAsync(int port) => await Eventually.TrueAsync(
        async cancel =>
        {
            using var client = new TcpClient();
            try
            {
                await client.ConnectAsync("127.0.0.1", port, cancel);
                return null;
            }
            catch (SocketException refused)
            {
                return refused.Message;
            }
        },
        Patience,
        TestContext.Current.CancellationToken);

    private static async Task<TimeSpan> TimeToStopAsync(Process node)
    {
        var told = Stopwatch.GetTimestamp();
        Platform.Terminate(node.Id);
        Assert.Equal(0, await ExitOfAsync(node));
        return Stopwatch.GetElapsedTime(told);
    }

    /// <summary>Starts a node that ends with the test, or with the test process if that is killed.</summary>
    private Process Start(params string[] args)
    {
        var node = Platform.Start(new ProcessStartInfo("dotnet", [ProcessCluster.BuiltAlong, .. args])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
            Environment = { ["GOSSIPCLUSTER__PARENT"] = $"{Environment.ProcessId}" },
        });
        _nodes.Add(node);
        return node;
    }

    private static async Task<string> LineAsync(Process node, string what)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        deadline.CancelAfter(Patience);
        var said = new List<string>();
        while (await node.StandardOutput.ReadLineAsync(deadline.Token) is { } line)
        {
            said.Add(line);
            if (line.Contains(what, StringComparison.Ordinal)) return line;
        }

        Assert.Fail($"The node did not log '{what}'. Its output:\n{string.Join('\n', said)}\n{await node.StandardError.ReadToEndAsync(deadline.Token)}");
        return string.Empty;
    }

    private static async Task<int> ExitOfAsync(Process node)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        deadline.CancelAfter(Patience);
        await node.WaitForExitAsync(deadline.Token);
        return node.ExitCode;
    }
}
