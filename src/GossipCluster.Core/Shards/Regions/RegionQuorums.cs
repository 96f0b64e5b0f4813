using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Regions;

/// <summary>What regions mean for the quorum of a write.</summary>
internal static class RegionQuorums
{
    /// <summary>Without a second region, "all regions" asks for nothing more.</summary>
    public static WriteQuorum InRingOf(HostedReplica hosted, WriteQuorum quorum) =>
        quorum.InAllRegions && hosted.Regions.Length == 1 ? quorum with { InAllRegions = false } : quorum;

    /// <summary>True if a strict part of the quorum needs more copies than a majority of one region.</summary>
    public static bool ExceedsMajority(WriteQuorum quorum) =>
        quorum.InAllRegions || Math.Max(quorum.Pw, quorum.NodeConfirms) > (quorum.N / 2) + 1;

    /// <summary>The copies that a write needs in the other regions.</summary>
    public static RemoteCopies RemoteCopiesOf(HostedReplica hosted, WriteQuorum quorum) =>
        quorum.InAllRegions && hosted.Regions.Length > 1 ? new RegionCopies(hosted.Regions[1..], quorum) : RemoteCopies.None;

    /// <summary>Raises a quorum to a majority of all primaries, which is a majority in each region.</summary>
    public static WriteQuorum WithMajorityOfAll(PreferenceList list, NodeName self, WriteQuorum quorum)
    {
        // The other regions may be larger than this one.
        var w = list.Regions.Length > 1 ? Math.Max(quorum.W, (quorum.N / 2) + 1) : quorum.W;
        var majority = (OwnPrimaries(list, self, quorum) / 2) + 1;
        return quorum with { W = w, Pw = Math.Max(quorum.Pw, majority), InAllRegions = true };
    }

    /// <summary>Raises a quorum to a number of disks. If the own region has too few primaries, the other regions supply them.</summary>
    public static WriteQuorum WithDisks(PreferenceList list, NodeName self, WriteQuorum quorum, int disks)
    {
        var primaries = OwnPrimaries(list, self, quorum);
        var confirms = Math.Max(quorum.NodeConfirms, Math.Min(primaries, disks));
        return quorum with { NodeConfirms = confirms, InAllRegions = quorum.InAllRegions || primaries < disks };
    }

    /// <summary>True if a majority of all primaries takes a round trip to another region.</summary>
    public static bool IsMajorityFar(HostedReplica hosted) => hosted.Regions.Length > 1;

    /// <summary>False if a pull could bring a whole partition from another region. The gateway fetches that once for all.</summary>
    public static bool MayPull(HostedReplica hosted, ShardView view, NodeName from) =>
        hosted.Protocol.Role.HasSynced || hosted.Protocol.Role.IsLocal(from) || !view.Ring.Contains(from);

    /// <summary>Adds to the sentence of a refusal which region cannot reach which primaries, if that is its cause.</summary>
    public static string WithCut(string sentence, UnmetQuorum unmet, HostedReplica hosted, ShardContext shard)
    {
        if (unmet != UnmetQuorum.Region) return sentence;
        var ring = shard.View.Ring;
        var own = ring.Find(shard.Self)?.Region;
        var away = hosted.Protocol.Role.Primaries.Where(node => !shard.Reaches(node)).Order();
        var regions = away.GroupBy(node => ring.Find(node)?.Region, StringComparer.Ordinal).Where(region => region.Key != own);
        var cuts = regions.Select(region => $"{string.Join(", ", region)} in {region.Key}").ToList();
        var reader = own is null ? "This node" : $"Region {own}";
        return cuts.Count == 0 ? sentence : $"{sentence}. {reader} cannot reach {string.Join("; ", cuts)}";
    }

    private static int OwnPrimaries(PreferenceList list, NodeName self, WriteQuorum quorum) =>
        Math.Min(quorum.N, list.RegionsFor(self).First().Length);
}
