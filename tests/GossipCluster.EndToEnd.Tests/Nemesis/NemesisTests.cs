using System.Globalization;
using GossipCluster.EndToEnd.Tests.Nemesis.Checking;
using GossipCluster.EndToEnd.Tests.Nemesis.Running;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Nemesis;

/// <summary>
/// Random faults and a mixed load, both generated from a seed. Afterwards, checkers compare the results of the requests with the promises.
/// See docs/testing.md.
/// </summary>
public sealed class NemesisTests : ClusterTest
{
    /// <summary>Long enough for one lost disk and for other faults before and after it.</summary>
    internal const int SecondsDefault = 40;

    private const int Nodes = 4;
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(180);

    internal static readonly ClusterPlan Plan = new()
    {
        Processes = ClusterPlan.EveryNode,
        LinkFaults = true,
        Redis = true,
        EnvironmentOf = name => new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["GOSSIPCLUSTER__SHARDS__SEND_EARLY"] = name is "n2" or "n4" ? "on" : "off",
        },
        Environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            // Nodes that restart during a network split form an Akka.Cluster of their own. These settings let the split clusters merge within the run.
            ["GOSSIPCLUSTER__MEMBERSHIP__SPLIT_AFTER"] = "5s",
            ["GOSSIPCLUSTER__MEMBERSHIP__RESTART_INTERVAL_MIN"] = "10s",
        },
    };

    [Fact(DisableParallelization = true)]
    public async Task Random_faults_under_a_mixed_load_break_no_promise()
    {
        var seconds = Setting("SECONDS");
        TakesLong(inEveryFifth: true);
        var plan = NemesisPlan.Of(Setting("SEED") ?? 1, TimeSpan.FromSeconds(seconds ?? SecondsDefault), Nodes);
        TestContext.Current.TestOutputHelper?.WriteLine(plan.ToString());
        var cluster = Start(Nodes, Plan);
        await cluster.WaitRingCompleteAsync(StartPatience, Cancel);

        using var run = new NemesisRun(cluster, plan);
        try
        {
            var verdict = await run.RunAsync(plan.Duration, Cancel);
            var report = verdict.Report(string.Empty);
            TestContext.Current.TestOutputHelper?.WriteLine(report);
            Assert.True(!verdict.Violations.Any(), $"{plan}\n{report}");
            AssertDiskWasLost(plan, run.History);
        }
        catch
        {
            var file = Path.Combine(Path.GetTempPath(), string.Create(CultureInfo.InvariantCulture, $"gossip-nemesis-{plan.Seed}-{Guid.NewGuid():n}.history"));
            await File.WriteAllLinesAsync(file, run.History.Lines(), CancellationToken.None);
            TestContext.Current.TestOutputHelper?.WriteLine($"The complete history is in {file}.");
            throw;
        }
    }

    /// <summary>Runs the checkers on a history that a failed run has left: set GOSSIPCLUSTER_NEMESIS_HISTORY to the file.</summary>
    [Fact(Explicit = true)]
    public async Task A_saved_history_breaks_no_promise()
    {
        var file = Environment.GetEnvironmentVariable("GOSSIPCLUSTER_NEMESIS_HISTORY") ?? throw new InvalidOperationException("Set GOSSIPCLUSTER_NEMESIS_HISTORY.");
        var verdict = Verdict.Of(HistoryReader.Read(await File.ReadAllLinesAsync(file, Cancel)));
        Assert.True(!verdict.Violations.Any(), verdict.Report(file));
    }

    /// <summary>A node keeps its disk if the replicas do not become equal. Such a run must not pass without its main fault.</summary>
    internal static void AssertDiskWasLost(NemesisPlan plan, History history)
    {
        if (!plan.Faults.OfType<Fault.LoseDisk>().Any()) return;

        Assert.True(history.LosesDiskAfter(TimeSpan.Zero), $"No disk was lost:\n{string.Join('\n', history.Notes)}");
    }

    internal static int? Setting(string name) =>
        int.TryParse(Environment.GetEnvironmentVariable($"GOSSIPCLUSTER_NEMESIS_{name}"), CultureInfo.InvariantCulture, out var value) ? value : null;
}
