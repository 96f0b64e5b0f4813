using System.Diagnostics;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Doctor;

/// <summary>The command <c>entropy</c>: shows how far the replicas differ.</summary>
/// <remarks>
/// Under load, some changes are always on their way. Scripts rely on exit code 0 for "all earlier writes are everywhere". So the command
/// waits a moment for the changes that it has found, and ignores newer ones.
/// </remarks>
internal static class EntropyCommand
{
    // A node follows one set of missing changes until the peer has them, and then takes the next. The first set may be older than the
    // command and so lack some earlier writes. The second has them all.
    private const int SetsToArrive = 2;
    private const int SilentSamples = 5;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(500);

    // Under load, a region confirms its changes only about every ten seconds.
    private static readonly TimeSpan InTransitMax = TimeSpan.FromSeconds(15);
    private static readonly CommandArgument Watch = new("--watch", "Refresh every second until interrupted.", ArgumentKind.Flag);

    public static CommandDefinition Definition { get; } = new(
        "entropy",
        "Shows how many changes have not reached all replicas yet, and how old the oldest of them is. "
        + "It waits up to 30 s for changes that are on their way. "
        + "Exit code 3: a replica lacks a change from before the command, or a node does not answer.",
        RunAsync, Watch);

    private static async Task<int> RunAsync(CommandRun run, CancellationToken cancel)
    {
        while (true)
        {
            // The list of members is read each time, because nodes may join or leave.
            using var nodes = await NodeSet.FindAsync(run, isAll: true, Patience, cancel);
            var sample = await Sample.TakeAsync(nodes, cancel);
            if (!run.Has(Watch)) sample = await AwaitEarlierChangesAsync(run, nodes, sample, cancel);

            if (run.IsJson) run.JsonLine(JsonOf(sample));
            else Show(run, sample);
            if (!run.Has(Watch)) return sample.IsCaughtUp ? ExitCode.Done : ExitCode.WithFailures;
            await Task.Delay(WatchInterval, cancel);
        }
    }

    /// <summary>Ends in time: either the age of the oldest change starts again, or it exceeds <see cref="InTransitMax"/>.</summary>
    private static async Task<Sample> AwaitEarlierChangesAsync(CommandRun run, NodeSet nodes, Sample sample, CancellationToken cancel)
    {
        var arrivedSets = 0;
        var sinceSet = Stopwatch.StartNew();
        for (var samples = 1; !sample.IsCaughtUp && sample.IsInTransit; samples++)
        {
            if (samples == SilentSamples && !run.IsJson) run.Output.Progress("Waiting for changes that are on their way...");
            await Task.Delay(SampleInterval, cancel);
            var waited = sinceSet.Elapsed;
            sample = await Sample.TakeAsync(nodes, cancel);
            if (!sample.IsInTransit || sample.OldestAge >= waited) continue;

            arrivedSets++;
            sinceSet.Restart();
            sample = sample with { HasOnlyNewChanges = arrivedSets == SetsToArrive };
        }

        return sample;
    }

    private static object JsonOf(Sample sample)
    {
        var nodes = sample.Replies.Select(node => node.Json);
        return sample.Regions is [_, ..] pairs
            ? new { converged = sample.IsEqual, regions = pairs.Select(JsonOf), caught_up = sample.IsCaughtUp, nodes }
            : new { converged = sample.IsEqual, caught_up = sample.IsCaughtUp, nodes };
    }

    private static void Show(CommandRun run, Sample sample)
    {
        if (run.Has(Watch)) run.Output.TryRedraw();
        string[] columns = ["changes", "oldest", "differs from", "synced", "hints", "syncs", "receives"];
        run.Report<EntropyAnswer>(sample.Replies, columns, node => RowOf(node, sample.IsCaughtUp));
        if (sample.Regions is [_, ..] pairs) ShowRegions(run.Output, pairs, sample.IsComplete);
        run.Output.Line(sample switch
        {
            { IsEqual: true } => "All replicas are equal.",
            { IsCaughtUp: true } => "All replicas have all changes from before this command. Newer ones are on their way, as is normal.",
            { IsInTransit: true } => "Some changes are on their way. The numbers fall to 0 within seconds after the last write.",
            { IsComplete: false } => "Not all nodes answered, so some replicas may lack changes. To see why: gossip doctor",
            _ => "Some replicas lack changes. If the numbers do not fall, see why: gossip doctor",
        });
    }

    private static void ShowRegions(ICommandOutput output, RegionPair[] pairs, bool isComplete)
    {
        output.Table(["from", "to region", "reachable", "changes behind", "oldest", "sends"], [.. pairs.Select(RowOfPair)]);
        output.Line("If a region is destroyed now, at most its 'changes behind' and its hints are missing in the other region."
            + (isComplete ? string.Empty : " The numbers may be too low, because not all nodes answered."));
    }

    private static string[] RowOfPair(RegionPair pair) =>
    [
        pair.From, pair.Region, pair.Reachable ? "yes" : "no", $"{pair.ChangesBehind}", Units.Age([pair.SecondsBehind]),
        $"{Units.Bytes(pair.BytesPerSecond)}/s",
    ];

    private static object JsonOf(RegionPair pair) => new
    {
        from = pair.From,
        region = pair.Region,
        reachable = pair.Reachable,
        changes_behind = pair.ChangesBehind,
        seconds_behind = pair.SecondsBehind,
        bytes_per_second = pair.BytesPerSecond,
    };

    private static string[] RowOf(EntropyAnswer node, bool isCaughtUp)
    {
        var peers = node.Replicas.SelectMany(replica => replica.Peers).ToArray();
        var differing = peers.Where(peer => peer.DotsLacking + peer.DotsAhead > 0)
            .GroupBy(peer => peer.Node, StringComparer.Ordinal).OrderBy(peer => peer.Key, StringComparer.Ordinal);
        var transfers = node.Replicas.Select(replica => replica.Transfer).OfType<Transfer>()
            .GroupBy(transfer => transfer.From, transfer => transfer.Keys, StringComparer.Ordinal);
        return
        [
            $"{node.Dots}",
            Units.Age(peers.Select(peer => peer.OldestAgeSeconds)),
            string.Join(", ", differing.Select(peer =>
                $"{peer.Key} by {peer.Sum(replica => replica.DotsLacking + replica.DotsAhead)}"
                + (peer.All(replica => replica.Reachable) ? string.Empty : " (unreachable)"))),
            !node.Synced ? "not yet" : node.Dots == 0 ? "yes" : isCaughtUp ? "nearly" : "no",
            Units.Bytes(node.Hints.Bytes),
            $"{node.Repair.Running} running, {node.Repair.Due} due, up to {Units.Bytes(node.Repair.BytesPerSecond)}/s",
            string.Join(", ", transfers.Select(source => $"{source.Sum()} keys from {source.Key}")),
        ];
    }

    /// <summary>The answers of all nodes at one moment.</summary>
    private sealed record Sample(NodeReply[] Replies, EntropyAnswer[] Answers)
    {
        /// <summary>True if the changes that replicas lack are known to be newer than the command.</summary>
        public bool HasOnlyNewChanges { get; init; }

        public bool IsComplete => Answers.Length == Replies.Length;

        public bool IsEqual => IsComplete && Answers.All(node => node is { Dots: 0, Synced: true });

        public bool IsCaughtUp => IsEqual || HasOnlyNewChanges;

        /// <summary>True if nothing keeps the missing changes from arriving within seconds.</summary>
        public bool IsInTransit => IsComplete && Answers.All(node => node.Synced) && OldestAge < InTransitMax
            && Differing.All(peer => peer.Reachable) && !Answers.SelectMany(node => node.Replicas).Any(replica => replica.HintDots > 0);

        public TimeSpan OldestAge => TimeSpan.FromSeconds(Differing.Select(peer => peer.OldestAgeSeconds).DefaultIfEmpty().Max());

        public RegionPair[] Regions => RegionPair.Sum(Answers.SelectMany(node => node.Regions));

        private IEnumerable<ReplicaPeer> Differing => Answers.SelectMany(node => node.Replicas).SelectMany(replica => replica.Peers)
            .Where(peer => peer.DotsLacking + peer.DotsAhead > 0);

        public static async Task<Sample> TakeAsync(NodeSet nodes, CancellationToken cancel)
        {
            var replies = await nodes.GetAsync("/cluster/entropy", cancel);
            return new Sample(replies, [.. replies.Where(node => node.Error is null).Select(node => node.Answer.As<EntropyAnswer>())]);
        }
    }
}
