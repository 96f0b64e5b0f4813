using System.Diagnostics;
using System.Diagnostics.Metrics;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Actors.Telemetry;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Hosting;

/// <summary>Metrics of the node as a whole.</summary>
internal sealed class NodeMetrics : IDisposable
{
    private static readonly Meter Meter = new("GossipCluster.Node");
    private static readonly Sources<NodeMetrics> Nodes = new();
    private static readonly long Began = Stopwatch.GetTimestamp();
    private static readonly KeyValuePair<string, object?> Reachable = new("reachable", "true");
    private static readonly KeyValuePair<string, object?> Unreachable = new("reachable", "false");

    /// <summary>Restarts of parts that failed.</summary>
    public static readonly Tally PartRestarts = new(Meter, "gossipcluster.node.part.restarts", "{restart}", "Parts of the node that failed and were restarted.");

    private readonly Func<NodeStatus> _status;
    private readonly ClusterDirectory _directory;
    private readonly TimeProvider _clock;

    static NodeMetrics()
    {
        Meter.CreateObservableGauge("gossipcluster.node.uptime", () => Stopwatch.GetElapsedTime(Began).TotalSeconds, "s", "Time since the process started to serve or to recover.");
        Meter.CreateObservableGauge("gossipcluster.node.ready", () => Nodes.Each(node => new Measurement<long>(node._status().IsReady ? 1 : 0)), "{node}", "1 if the node has recovered and knows its ring. /health/ready also checks whether its parts answer.");
        Meter.CreateObservableGauge("gossipcluster.node.members", () => Nodes.Many(node => node.Members()), "{node}", "Members of the ring, this node included, by whether links reach them.");
        Meter.CreateObservableGauge(
            "gossipcluster.backup.age", () => OfLastBackup((last, now) => last.AgeSecondsAt(now)), "s",
            "Time since the last verified backup; 0 if there was none.");
        Meter.CreateObservableGauge(
            "gossipcluster.backup.overdue", () => Nodes.Each(node => new Measurement<long>(node.IsBackupOverdue() ? 1 : 0)), "{backup}",
            "1 if the next backup is overdue.");
    }

    public NodeMetrics(Func<NodeStatus> status, ClusterDirectory directory, TimeProvider clock)
    {
        _status = status;
        _directory = directory;
        _clock = clock;
        Nodes.Add(this);
    }

    public void Dispose() => Nodes.Remove(this);

    private static IEnumerable<Measurement<long>> OfLastBackup(Func<LastBackup, DateTimeOffset, long> value) => Nodes.Each(node =>
        new Measurement<long>(LastBackup.In(node._directory.Table) is { } last ? value(last, node._clock.GetUtcNow()) : 0));

    private bool IsBackupOverdue()
    {
        var table = _directory.Table;
        var now = _clock.GetUtcNow();
        return LastBackup.In(table)?.IsOverdueAt(now) ?? ExpectedBackup.In(table)?.IsOverdueAt(now) ?? false;
    }

    private Measurement<long>[] Members()
    {
        var status = _status();
        var reachable = status.Members.Count(member => member.Reachable || member.Name == status.Name);
        return [new(reachable, Reachable), new(status.Members.Length - reachable, Unreachable)];
    }
}
