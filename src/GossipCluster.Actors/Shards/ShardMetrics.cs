using System.Diagnostics.Metrics;
using GossipCluster.Actors.Telemetry;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Shards;

/// <summary>The metrics of a shard. The shard publishes its counts at every periodic check, and any thread can read them.</summary>
internal sealed class ShardMetrics : IDisposable
{
    private static readonly Meter Meter = new("GossipCluster.Replicas");
    private static readonly Sources<ShardMetrics> Shards = new();
    private readonly KeyValuePair<string, object?> _tag;
    private volatile ShardCounts _counts = new();

    static ShardMetrics()
    {
        Gauge("replicas.entropy", "{dot}", counts => counts.EntropyDots, "Divergence: changes that this node or another primary still lacks. 0 means that the replicas have converged.");
        Gauge("replicas.entropy.age", "s", counts => counts.EntropyAgeSeconds, "Minimum age of the oldest change that a reachable primary still lacks.");
        Gauge("replicas.unsynced", "{replica}", counts => counts.Unsynced, "Replicas that this node is a primary of and has not fully received yet.");
        Gauge("replicas.nonvoters", "{replica}", counts => counts.NonVoters, "Primary replicas that cannot vote on decisions yet.");
        Gauge("replicas.held", "By", counts => counts.HeldBytes, "Approximate memory that items and delta logs use.");
        Gauge("replicas.keys", "{key}", counts => counts.Keys, "Keys in all replicas.");
        Count("replicas.evicted", "{key}", counts => counts.Evicted, "Keys that this node deleted because memory was short.");
        Count(
            "idempotency.dropped", "{write}", counts => counts.IdsDropped,
            "Writes whose idempotency key was not kept because a counter or limit had no room. A retry counts twice.");
        Gauge("replicas.log.entries", "{entry}", counts => counts.LogEntries, "Entries in all delta logs: changes that some primary may still lack.");
        Count("replicas.log.shed", "{entry}", counts => counts.LogShed, "Log entries that were dropped or shortened because of a limit. Peers that need them receive the whole key or the whole partition.");
        Gauge("replicas.requests", "{request}", counts => counts.Requests, "Client requests in progress.");
        Count("replicas.woken", "{request}", counts => counts.Woken, "Waiting requests that were decided again after a change.");
        Count("replicas.refused", "{message}", counts => counts.RecordsRefused + counts.Malformed, "Messages and records from peers that were malformed or refused.");
        Count("replicas.overflowed", "{input}", counts => counts.Overflowed, "Inputs that were dropped because a replica was busy and its queue was full.");
        Gauge("cold.keys", "{key}", counts => counts.ColdKeys, "Keys whose values are on disk instead of in memory.");
        Gauge("cold.stored", "By", counts => counts.ColdBytes, "Size of the values that are on disk instead of in memory.");
        Gauge("cold.cache", "By", counts => counts.RowCacheBytes, "Memory that recently used values from disk take.");
        Count("replicas.served", "{request}", counts => counts.KeyRequests, "Requests for one key that the replicas have served.");
        Count("cold.waits", "{request}", counts => counts.RowWaits, "Requests for one key that have waited for its value on disk.");
        Count("cold.reads", "{value}", counts => counts.RowReads, "Values that were read from disk.");
        Count("cold.reads.blocking", "{value}", counts => counts.RowReadsBlocking, "Reads from disk for which a whole shard has waited.");
        Count("cold.reads.failed", "{value}", counts => counts.RowReadsFailed, "Reads from disk that were late or have found damage.");
        Gauge("cold.lost", "{key}", counts => counts.LostRows, "Keys whose values are damaged on this disk, and wait for their repair.");
        Gauge("indexes.entries", "{entry}", counts => counts.IndexEntries, "Entries in the indexes of all replicas.");
        Gauge("indexes.held", "By", counts => counts.IndexBytes, "Approximate memory that indexes use.");
        Gauge("indexes.unbuilt", "{index}", counts => counts.IndexesUnbuilt, "Indexes of replicas that cannot answer queries yet.");
        Gauge("repair.running", "{sync}", counts => counts.Sessions, "Syncs in progress.");
        Gauge(
            "repair.pace", "By/s", counts => counts.PaceBytesPerSecond,
            "The shard's share of the node's current limit on the data that repairs receive.");
        Count("repair.received", "By", counts => counts.RepairedBytes, "Data that repairs have received.");
        Count("repair.completed", "{sync}", counts => counts.SyncsCompleted, "Syncs that ended with both replicas up to date.");
        Count("repair.broken", "{sync}", counts => counts.SyncsBroken, "Syncs that ended because the peer stopped answering.");
        Count("repair.slowdowns", "{time}", counts => counts.Slowdowns, "Times that repairs were slowed down because client requests took longer.");
        Gauge("hints.keys", "{key}", counts => counts.HintKeys, "Keys with hints: writes that are kept for primaries that could not be reached.");
        Gauge("hints.held", "By", counts => counts.HintBytes, "Approximate memory that hints use.");
        Gauge("hints.age", "s", counts => counts.HintAgeSeconds, "Age of the oldest hint.");
        Count("hints.dropped", "{key}", counts => counts.HintsDropped, "Keys whose hints were dropped because of a limit. A write quorum had each of them.");
        Count("hints.refused", "{write}", counts => counts.HintsRefused, "Writes that were not accepted as hints because of a limit.");
        RegionGauge("regions.behind", "{change}", lag => lag.Changes, "Changes that no primary of another region is known to have.");
        RegionGauge("regions.behind.age", "s", lag => (long)lag.Age.TotalSeconds, "Minimum age of the oldest change that a region lacks.");
    }

    public ShardMetrics(int shard)
    {
        _tag = new KeyValuePair<string, object?>("shard", shard);
        Shards.Add(this);
    }

    public void Publish(ShardCounts counts) => _counts = counts;

    public void Dispose() => Shards.Remove(this);

    private static void Gauge(string name, string unit, Func<ShardCounts, long> value, string description) =>
        Meter.CreateObservableGauge($"gossipcluster.{name}", () => Each(value), unit, description);

    private static void Count(string name, string unit, Func<ShardCounts, long> value, string description) =>
        Meter.CreateObservableCounter($"gossipcluster.{name}", () => Each(value), unit, description);

    private static void RegionGauge(string name, string unit, Func<RegionLag, long> value, string description) =>
        Meter.CreateObservableGauge($"gossipcluster.{name}", () => EachRegion(value), unit, description);

    private static IEnumerable<Measurement<long>> EachRegion(Func<RegionLag, long> value) => Shards.Many(shard =>
        from lag in shard._counts.Regions
        select new Measurement<long>(value(lag), shard._tag, new("from", lag.From), new("region", lag.Region)));

    private static IEnumerable<Measurement<long>> Each(Func<ShardCounts, long> value) => Shards.Each(shard => new Measurement<long>(value(shard._counts), shard._tag));
}
