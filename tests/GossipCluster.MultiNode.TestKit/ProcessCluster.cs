using System.Collections;
using System.Globalization;
using System.Reflection;
using GossipCluster.Client;
using Xunit;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>A cluster of whole nodes with its own folder. Disposing it ends the nodes and, by default, deletes the folder.</summary>
/// <remarks>Disposing it throws if a node has ended or restarted a part although the test did not ask for that.</remarks>
public sealed class ProcessCluster : IReadOnlyList<ClusterNode>, IAsyncDisposable
{
    private const string TimeoutVariable = "GOSSIPCLUSTER__HTTP_SERVER__TIMEOUT_DEFAULT";

    private readonly string _folder;
    private readonly string? _binary;
    private readonly ClusterPlan _plan;
    private readonly List<ClusterNode> _nodes;
    private readonly List<ClusterTurn> _turns = [];
    private ClusterUsage? _usage;
    private bool _hasFormed;

    private ProcessCluster(string folder, string? binary, ClusterPlan plan, List<ClusterNode> nodes)
    {
        _folder = folder;
        _binary = binary;
        _plan = plan;
        _nodes = nodes;
        Client = new GossipClusterClient([.. nodes.Select(node => node.Url.AbsoluteUri)]);
        Links = new ClusterLinks(nodes);
    }

    /// <summary>Cuts the links between the nodes. Requires a plan with link faults.</summary>
    public ClusterLinks Links { get; }

    /// <summary>A client for all nodes, with the addresses of their first start.</summary>
    public GossipClusterClient Client { get; }

    /// <summary>How many nodes, running or not.</summary>
    public int Count => _nodes.Count;

    /// <summary>Whether to keep data and logs, to debug a failed test.</summary>
    public bool KeepFolder { get; set; }

    /// <summary>A node by its index, from 0.</summary>
    public ClusterNode this[int index] => _nodes[index];

    /// <summary>Waits for a <see cref="ClusterTurn"/>, and starts the nodes. Does not wait for them.</summary>
    /// <param name="nodes">How many.</param>
    /// <param name="binary">GossipCluster.Node.dll or a stand-in. Null: the node from the same build.</param>
    /// <param name="extra">Extra arguments for every node.</param>
    public static ProcessCluster Start(int nodes, string? binary = null, params IReadOnlyList<string> extra) => Start(nodes, new ClusterPlan { Extra = extra }, binary);

    /// <summary>Waits for a <see cref="ClusterTurn"/>, and starts the nodes. Does not wait for them.</summary>
    /// <param name="nodes">How many.</param>
    /// <param name="plan">How to start the nodes.</param>
    /// <param name="binary">GossipCluster.Node.dll or a stand-in. Null: the node from the same build.</param>
    public static ProcessCluster Start(int nodes, ClusterPlan plan, string? binary = null)
    {
        LongTests.RequireUnlessQuick();
        var cluster = Prepare(nodes, plan, binary);
        var turn = ClusterTurn.Take(cluster.Sum(PermitsOf));
        cluster._turns.Add(turn);
        cluster._usage = new ClusterUsage(turn.Waited);
        if (cluster.Any(node => !node.NeedsProcess)) WarmUp.Wait();
        foreach (var node in cluster) cluster.StartUnlessLater(node);
        return cluster;
    }

    /// <summary>Starts a cluster for a fixture, and waits for all its nodes.</summary>
    /// <remarks>It keeps its permits only for the start. Otherwise its tests could wait for a test that waits for these permits.</remarks>
    public static async Task<ProcessCluster> StartSharedAsync(int nodes, ClusterPlan plan)
    {
        var cluster = Start(nodes, plan);
        try
        {
            await cluster.WaitRingCompleteAsync(ClusterTest.StartPatience, TestContext.Current.CancellationToken);
            return cluster;
        }
        catch (Exception error)
        {
            var logs = cluster.Logs();
            await cluster.EndAsync();
            throw new InvalidOperationException($"The cluster is not complete: {error.Message}\n{logs}", error);
        }
        finally
        {
            cluster.EndTurns();
        }
    }

    /// <summary>Starts one more node, with all other nodes as its seeds, and does not wait.</summary>
    /// <param name="seedsMax">Only so many of the first nodes are its seeds.</param>
    /// <returns>The new node, which is now the last of the cluster.</returns>
    public ClusterNode Add(int seedsMax = int.MaxValue)
    {
        var node = new ClusterNode(_binary, "n" + (_nodes.Count + 1).ToString(CultureInfo.InvariantCulture), _folder, _plan.Loopback, _plan.Network?[_nodes.Count]);
        var seeds = _nodes.Select(member => member.Remote).Take(seedsMax).ToArray();
        _nodes.Add(node);
        Prepare(node, seeds);
        _turns.Add(ClusterTurn.Take(PermitsOf(node)));
        StartUnlessLater(node);
        return node;
    }

    /// <summary>Stops all nodes in order, at the same time.</summary>
    public Task StopAsync() => Task.WhenAll(_nodes.Where(node => node.IsRunning).Select(node => node.StopAsync()));

    /// <summary>For <see cref="WarmUp"/>, which uses the turn of the test that waits for it, and needs no voters.</summary>
    internal static ProcessCluster StartCold(int nodes, ClusterPlan plan)
    {
        var cluster = Prepare(nodes, plan, binary: null);
        cluster._hasFormed = true;
        foreach (var node in cluster) node.Start();
        return cluster;
    }

    private static ProcessCluster Prepare(int nodes, ClusterPlan plan, string? binary)
    {
        var folder = Directory.CreateTempSubdirectory("gossip-test-").FullName;
        var members = Enumerable.Range(0, nodes).Select(place => new ClusterNode(
            binary, "n" + (place + 1).ToString(CultureInfo.InvariantCulture), folder, plan.Loopback, plan.Network?[place]));
        var cluster = new ProcessCluster(folder, binary, plan, [.. members]);
        var seeds = cluster.Select(member => member.Remote).Take(plan.Seeds ?? nodes).ToArray();
        foreach (var member in cluster) cluster.Prepare(member, seeds);
        return cluster;
    }

    private static string HeadingOf(ClusterNode node) =>
        $"--- {node.Name} {node.Url} ({(node.IsRunning ? "running" : "ended")}), log {node.LogPath}";

    private static int PermitsOf(ClusterNode node) => node.NeedsProcess ? ClusterTurn.ForProcess : ClusterTurn.ForHostedNode;

    private void StartUnlessLater(ClusterNode node)
    {
        if (!_plan.Later.Contains(node.Name)) node.Start();
    }

    private void Prepare(ClusterNode node, IReadOnlyList<string> seeds)
    {
        // Explicit tests take measurements or record a release, which must be those of the program.
        var isExplicit = TestContext.Current.TestCase is { Explicit: true };
        node.IsProcessByPlan = isExplicit || _plan.Processes == ClusterPlan.EveryNode || _plan.Processes.Contains(node.Name);
        node.EnvironmentAtStart = () => EnvironmentOf(node);
        if (_plan.IsPatient) node.UseTimeout(TimeSpan.FromMinutes(2));
        string[] launcher = [.. _plan.Disk?.LauncherOf(node) ?? [], .. _plan.LauncherOf?.Invoke(node) ?? []];
        node.Prepare(seeds, [.. _plan.Extra, .. _plan.ExtraOf?.Invoke(node.Name) ?? []], launcher, _plan.Redis);
    }

    private Dictionary<string, string> EnvironmentOf(ClusterNode node)
    {
        var environment = new Dictionary<string, string>(StringComparer.Ordinal);
        // The nodes have addresses of their own, in a network that only the test can reach.
        if (_plan.Network is not null) environment["GOSSIPCLUSTER__OPEN"] = "on";
        if (_plan.IsPatient) environment[TimeoutVariable] = "60s";
        foreach (var (name, value) in _plan.Environment) environment[name] = value;
        foreach (var (name, value) in _plan.EnvironmentOf?.Invoke(node.Name) ?? new Dictionary<string, string>(StringComparer.Ordinal)) environment[name] = value;
        if (!_plan.LinkFaults) return environment;
        foreach (var (name, value) in Links.EnvironmentOf(node)) environment[name] = value;
        return environment;
    }

    /// <summary>Waits until all nodes are ready and reach each other.</summary>
    /// <remarks>The first call also waits for the end of the <see cref="Formation"/>.</remarks>
    public async Task WaitRingCompleteAsync(TimeSpan within, CancellationToken cancel = default)
    {
        var deadline = DateTimeOffset.UtcNow + within;
        foreach (var node in _nodes)
        {
            await node.WaitReadyAsync(Left(), cancel);
            await Eventually.TrueAsync(
                async token =>
                {
                    var reached = (await node.Client.MembersAsync(token)).Where(member => member.Reachable || member.Name == node.Name).Select(member => member.Name);
                    var missing = _nodes.Select(other => other.Name).Except(reached, StringComparer.Ordinal).ToArray();
                    return missing.Length == 0 ? null : $"{node.Name} does not reach {string.Join(", ", missing)}";
                },
                Left(),
                cancel);
        }

        if (_hasFormed || _binary is not null) return;

        foreach (var node in _nodes) await Formation.WaitOverAsync(node, Left(), cancel);
        _hasFormed = true;

        TimeSpan Left() => deadline - DateTimeOffset.UtcNow;
    }

    /// <summary>The end of every node's log, for a failed test.</summary>
    public string Logs(int linesEach = 60) =>
        string.Join('\n', _nodes.SelectMany(node => node.LogTail(linesEach).Prepend(HeadingOf(node))));

    /// <inheritdoc/>
    public IEnumerator<ClusterNode> GetEnumerator() => _nodes.AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        List<string> failures = [];
        foreach (var node in _nodes) failures.AddRange(await node.FailuresAsync(_plan.PartsMayFail));
        KeepFolder |= failures.Count > 0;
        await EndAsync();
        if (failures.Count > 0) Assert.Fail($"{string.Join('\n', failures)}\nThe logs are in {_folder}.");
    }

    private async Task EndAsync()
    {
        Client.Dispose();
        Links.Dispose();

        // Processes end at once. The other nodes mostly wait while they stop, so the next test need not wait for them.
        var ending = Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        EndTurns();
        await ending;

        var runs = _nodes.SelectMany(node => node.Runs).ToArray();
        var processes = runs.OfType<ProcessRun>().ToArray();
        _usage?.Report(processes.Length, runs.Length - processes.Length, TimeSpan.FromTicks(processes.Sum(run => run.CpuTime.Ticks)));
        if (!KeepFolder) Directory.Delete(_folder, recursive: true);
    }

    private void EndTurns()
    {
        foreach (var turn in _turns) turn.Dispose();
    }

    /// <summary>The published node, if there is one, because it starts faster. Otherwise the node from the same build.</summary>
    public static string BuiltAlong => Published ?? typeof(ProcessCluster).Assembly
        .GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == "NodeBinary").Value!;

    /// <summary>The GossipCluster.Node.dll of a node that was compiled ahead; null if there is none.</summary>
    internal static string? Published => Environment.GetEnvironmentVariable("GOSSIPCLUSTER_PUBLISHED_NODE");
}
