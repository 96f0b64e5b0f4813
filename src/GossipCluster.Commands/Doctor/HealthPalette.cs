using GossipCluster.Commands.Nodes;
using GossipCluster.Commands.Repairs;

namespace GossipCluster.Commands.Doctor;

/// <summary>The commands that check the health of the cluster and compare replicas.</summary>
public static class HealthPalette
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(1);
    private static readonly CommandArgument Watch = new("--watch", "Refresh every second until interrupted.", ArgumentKind.Flag);

    /// <summary>Creates the palette.</summary>
    public static CommandPalette Create() => new("health", "Checks the health of the cluster, and compares replicas.",
    [
        DoctorCommand.Definition,
        new("entropy", "Shows the divergence of all replicas: how many changes are not on all replicas yet, and for how long. Exit code 3: replicas differ, or a node does not answer.", EntropyAsync, Watch),
        AuditCommand.Definition,
    ])
    { IsTopLevel = true };

    private static async Task<int> EntropyAsync(CommandRun run, CancellationToken cancel)
    {
        while (true)
        {
            // The list of members is read each time, because nodes may join or leave.
            using var nodes = await NodeSet.FindAsync(run, isAll: true, Patience, cancel);
            var replies = await nodes.GetAsync("/cluster/entropy", cancel);
            var isEqual = replies.All(node => node.Error is null && node.Answer.As<EntropyAnswer>() is { Dots: 0, Synced: true });
            var pairs = RegionPair.Sum(
                replies.Where(node => node.Error is null).SelectMany(node => node.Answer.As<EntropyAnswer>().Regions));
            var answers = replies.Select(node => node.Json);
            if (run.IsJson && pairs.Length == 0) run.JsonLine(new { converged = isEqual, nodes = answers });
            else if (run.IsJson) run.JsonLine(new { converged = isEqual, regions = pairs.Select(JsonOf), nodes = answers });
            else
            {
                if (run.Has(Watch)) run.Output.TryRedraw();
                run.Report<EntropyAnswer>(replies, ["changes", "oldest", "differs from", "synced", "hints", "syncs", "receives"], RowOf);
                if (pairs.Length > 0) ShowRegions(run.Output, pairs, isComplete: replies.All(node => node.Error is null));
                run.Output.Line(isEqual ? "All replicas are equal." : "'changes' counts changes that some replicas do not have yet. Under load there are always some. The number falls to 0 within seconds after the last write.");
            }

            if (!run.Has(Watch)) return isEqual ? ExitCode.Done : ExitCode.WithFailures;
            await Task.Delay(WatchInterval, cancel);
        }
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

    private static string[] RowOf(EntropyAnswer node)
    {
        var peers = node.Replicas.SelectMany(replica => replica.Peers).ToArray();
        var differing = peers.Where(peer => peer.DotsLacking + peer.DotsAhead > 0).GroupBy(peer => peer.Node, StringComparer.Ordinal).OrderBy(peer => peer.Key, StringComparer.Ordinal);
        var transfers = node.Replicas.Select(replica => replica.Transfer).OfType<Transfer>().GroupBy(transfer => transfer.From, transfer => transfer.Keys, StringComparer.Ordinal);
        return
        [
            $"{node.Dots}",
            Units.Age(peers.Select(peer => peer.OldestAgeSeconds)),
            string.Join(", ", differing.Select(peer =>
                $"{peer.Key} by {peer.Sum(replica => replica.DotsLacking + replica.DotsAhead)}{(peer.All(replica => replica.Reachable) ? string.Empty : " (unreachable)")}")),
            node.Synced ? "yes" : "not yet",
            Units.Bytes(node.Hints.Bytes),
            $"{node.Repair.Running} running, {node.Repair.Due} due, up to {Units.Bytes(node.Repair.BytesPerSecond)}/s",
            string.Join(", ", transfers.Select(source => $"{source.Sum()} keys from {source.Key}")),
        ];
    }
}
