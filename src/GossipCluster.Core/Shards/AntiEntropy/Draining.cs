using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>
/// The last step before a stop: sends other nodes everything that only this node has, so that clients can still read it there.
/// </summary>
/// <remarks>All of it is also on disk and available again after the next start, so draining may take a few seconds at most.</remarks>
internal sealed class Draining(ShardContext shard, HostedReplicas replicas, Handoff handoff) : ShardPart
{
    private readonly List<Entry> _open = [];
    private TimeSpan _endsAt;

    /// <summary>True while reachable nodes may still lack something and there is time left.</summary>
    public override bool IsBusy => _open.Count > 0 && shard.Now < _endsAt;

    /// <summary>Starts with what the replicas hold now.</summary>
    /// <param name="patience">How long to wait for other nodes.</param>
    public void Begin(TimeSpan patience)
    {
        _endsAt = shard.Now + patience;
        _open.Clear();
        var held = replicas.All.Where(hosted => !hosted.Replica.Clock.IsEmpty && (hosted.Protocol.IsPrimary || !handoff.IsPaused));
        _open.AddRange(held.Select(hosted => new Entry(hosted, hosted.Replica.Clock)));
        Tick();
    }

    /// <summary>
    /// The number of replicas in which this node has something that others lack: first those that reachable nodes lack, then those that
    /// only unreachable nodes lack. O(replicas).
    /// </summary>
    public (int Reachable, int Away) CountLacking()
    {
        var (reachable, away) = (0, 0);
        foreach (var hosted in replicas.All)
        {
            var lacking = hosted.Protocol.Watermarks.Lacking(hosted.Replica.Clock).ToArray();
            if (lacking.Any(shard.Reachable.Contains)) reachable++;
            else if (lacking.Length > 0) away++;
        }

        return (reachable, away);
    }

    public override void Tick()
    {
        if (_open.Count == 0) return;
        _open.RemoveAll(entry =>
        {
            // If ids were compacted in the meantime, changes have new names, both here and in what is known about peers.
            var hosted = entry.Hosted;
            var lacking = hosted.Protocol.Watermarks.Lacking(hosted.Replica.Resolve(entry.Clock)).Where(shard.Reachable.Contains).ToArray();
            if (lacking.Length > 0 && shard.Now >= entry.NextAt) Offer(entry, lacking);
            return shard.Rules.IsDrained(lacking.Length);
        });
    }

    private void Offer(Entry entry, NodeName[] lacking)
    {
        entry.NextAt = shard.Now + entry.Wait;
        entry.Wait = 2 * entry.Wait;
        foreach (var primary in lacking) entry.Hosted.Protocol.Sync.Offer(primary);
    }

    /// <summary>A replica and its clock when draining began. Whatever peers send after that, they already have.</summary>
    private sealed class Entry(HostedReplica hosted, DotSet clock)
    {
        public HostedReplica Hosted { get; } = hosted;

        public DotSet Clock { get; } = clock;

        public TimeSpan NextAt { get; set; }

        public TimeSpan Wait { get; set; } = TimeSpan.FromMilliseconds(100);
    }
}
