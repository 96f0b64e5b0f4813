using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Actors.Links;

/// <summary>What this node's links have sent to another region.</summary>
/// <param name="From">The region of this node.</param>
/// <param name="Region">The other region.</param>
/// <param name="Bytes">The size of all frames since the start.</param>
/// <param name="BytesPerSecond">The average over the last interval.</param>
public sealed record RegionBytes(string From, string Region, long Bytes, long BytesPerSecond);

/// <summary>Adds up the bytes of the links by region. Only the links write; any thread may read.</summary>
internal sealed class RegionTraffic
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<NodeName, long> _sent = [];
    private volatile IReadOnlyList<RegionBytes> _regions = [];
    private TimeSpan? _summedAt;

    /// <summary>One entry for each other region, as of the last interval.</summary>
    public IReadOnlyList<RegionBytes> Regions => _regions;

    public void Add(NodeName peer, int bytes) => _sent[peer] = _sent.GetValueOrDefault(peer) + bytes;

    /// <summary>Updates <see cref="Regions"/> if an interval has passed.</summary>
    public void Sum(Ring? ring, NodeName self, TimeSpan now)
    {
        var elapsed = now - (_summedAt ??= now);
        if (elapsed < Interval) return;
        _regions = ring?.Find(self) is not { } own ? [] :
        [
            .. from region in ring.Regions
               where region != own.Region
               let sent = ring.Members.Where(member => member.Region == region).Sum(member => _sent.GetValueOrDefault(member.Name))
               let before = _regions.FirstOrDefault(earlier => earlier.Region == region)?.Bytes ?? 0
               select new RegionBytes(own.Region, region, before + sent, (long)(sent / elapsed.TotalSeconds)),
        ];
        _summedAt = now;
        _sent.Clear();
    }
}
