using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Till;

namespace GossipCluster.EndToEnd.Tests.Offline;

/// <summary>Forty processes sell in eight shops. Each of eight faults begins during uploads, and five tills are killed during it.</summary>
/// <remarks>The test proceeds by sales and not by time, so a slow machine does the same work.</remarks>
public sealed class FortyTillsSpec : ClusterTest
{
    private const int TillCount = 40;
    private const int ShopCount = 8;
    private const int SalesInBurst = 3;
    private const int LostRepliesMin = 40;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-tills-");
    private readonly Ledger[] _ledgers = [.. Enumerable.Range(0, ShopCount).Select(shop => new Ledger($"shop{shop}"))];
    private readonly List<TillProcess> _tills = [];
    private readonly Stopwatch _watch = Stopwatch.StartNew();

    [Fact(DisableParallelization = true)]
    public async Task Each_sale_counts_once_and_all_copies_are_equal_after_tills_network_and_nodes_were_killed()
    {
        TakesLong(inEveryFifth: true);
        var cluster = await StartCompleteAsync(3, new ClusterPlan
        {
            Processes = ClusterPlan.EveryNode,
            LinkFaults = true,
            Extra = ["--partitions", "8"],
        });
        await using var headquarters = await Headquarters.StartAsync(cluster, Cancel);
        await OpenTillsAsync(headquarters.Uplink);

        var faults = FaultsOf(cluster, headquarters);
        foreach (var (fault, victims) in faults.Zip(_tills.Chunk(TillCount / faults.Length)))
        {
            Note(fault.Name);
            await SellThroughAsync(fault, victims, headquarters);
        }

        await WaitSyncedAsync(_tills);
        foreach (var ledger in _ledgers) await CheckAsync(ledger, headquarters);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        Note($"{_ledgers.Sum(one => one.ConfirmedCount)} sales were confirmed, and {_ledgers.Sum(one => one.UnconfirmedCount)} were not");
    }

    protected override ValueTask CleanUpAsync()
    {
        foreach (var till in _tills) till.Dispose();
        if (TestContext.Current.TestState?.Result == TestResult.Failed) Note($"the files of the tills stay in {_folder.FullName}");
        else _folder.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    private static Fault[] FaultsOf(ProcessCluster cluster, Headquarters headquarters) =>
    [
        LostReplies(headquarters),
        Killed(cluster[0]),
        new("the proxy closes all connections", AsAsync(headquarters.Proxy.Cut), AsAsync(headquarters.Proxy.Reconnect)),
        Killed(cluster[1]),
        new("the proxy delivers everything late", AsAsync(headquarters.Proxy.Hold), AsAsync(headquarters.Proxy.Release)),
        Killed(cluster[2]),
        Split(cluster),
        Killed([.. cluster]),
    ];

    private static Fault LostReplies(Headquarters headquarters) => new(
        "replies are lost",
        AsAsync(() => headquarters.LosesReplies = true),
        async () =>
        {
            await Eventually.EqualAsync(true, _ => Task.FromResult(headquarters.LostReplyCount >= LostRepliesMin), Patience, Cancel);
            headquarters.LosesReplies = false;
        });

    private static Fault Split(ProcessCluster cluster) => new(
        "the nodes are split",
        () => Retry.RunAsync(() => cluster.Links.PartitionAsync([cluster[0]], [cluster[1], cluster[2]]), Cancel),
        () => Retry.RunAsync(cluster.Links.HealAllAsync, Cancel),
        LetsTillsSync: true);

    private static Fault Killed(params ClusterNode[] nodes) => new(
        $"kill -9 of {string.Join(", ", nodes.Select(node => node.Name))}",
        () => Task.WhenAll(nodes.Select(node => node.KillAsync())),
        async () =>
        {
            foreach (var node in nodes) await node.RestartAsync();
            foreach (var node in nodes) await node.WaitReadyAsync(Patience, Cancel);
        },
        LetsTillsSync: nodes.Length == 1);

    private static Func<Task> AsAsync(Action action) => () =>
    {
        action();
        return Task.CompletedTask;
    };

    private static async Task SellAsync(TillProcess till)
    {
        for (var sale = 0; sale < SalesInBurst; sale++) await till.SellAsync();
    }

    private static async Task WaitSyncedAsync(IEnumerable<TillProcess> tills)
    {
        foreach (var till in tills) await till.WaitSyncedAsync();
    }

    private static async Task KillAndRestartAsync(TillProcess till, int position)
    {
        await till.SellAsync();
        await till.KillDuringSaleAsync(after: TimeSpan.FromMilliseconds(2 * position));
        await till.StartAsync();
    }

    /// <summary>Only a few start at a time, so that the nodes still get processor time.</summary>
    private Task OpenTillsAsync(Uplink uplink)
    {
        Note("the tills start");
        for (var till = 0; till < TillCount; till++)
        {
            _tills.Add(new TillProcess(Path.Combine(_folder.FullName, $"till{till}.db"), _ledgers[till % ShopCount], uplink));
        }

        return Parallel.ForEachAsync(_tills, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (till, _) =>
        {
            await till.StartAsync();
            await till.SellAsync();
            await till.WaitSyncedAsync();
        });
    }

    private async Task SellThroughAsync(Fault fault, TillProcess[] victims, Headquarters headquarters)
    {
        var upload = headquarters.NextUploadAsync(Cancel);
        var selling = Task.WhenAll(_tills.Select(SellAsync));
        await upload;
        await fault.Begin();
        await selling;

        await Task.WhenAll(victims.Select(KillAndRestartAsync));
        await Task.WhenAll(_tills.Select(SellAsync));

        // While two nodes are connected, one of them must take over the buckets of the third.
        if (fault.LetsTillsSync) await WaitSyncedAsync(_tills);
        await fault.End();

        // The next fault must find a system that works again. The other tills can still be catching up.
        await WaitSyncedAsync(victims);
    }

    private async Task CheckAsync(Ledger ledger, Headquarters headquarters)
    {
        Dictionary<string, Tally> bucket = [];
        await Eventually.TrueAsync(
            async cancel =>
            {
                bucket = await headquarters.ReadAsync(ledger.Shop, cancel);
                return ledger.FindDifference(bucket);
            },
            Patience,
            Cancel);

        foreach (var till in _tills.Where(till => till.Ledger == ledger))
        {
            await till.WaitAnswerAsync("show", Tally.Describe(bucket));
            Assert.Equal("", await till.AskAsync("failed"));
        }
    }

    private void Note(string step) => TestContext.Current.TestOutputHelper?.WriteLine($"{(int)_watch.Elapsed.TotalSeconds} s: {step}");

    private sealed record Fault(string Name, Func<Task> Begin, Func<Task> End, bool LetsTillsSync = false);
}
