using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>Knows which primaries of a replica are full, and tells them when this node is (docs/design.md#inside-a-node).</summary>
/// <remarks>
/// Votes and barriers need a majority with the same changes. So a partition stops growing when a majority is full, and the full
/// primaries use a reserve for the few changes that they still lack.
/// <para>
/// While the other primaries are a majority, a full one does not propose, because it could not fetch the changes that their votes report.
/// </para>
/// </remarks>
internal sealed class PrimaryRoom(ShardContext shard, HostedReplicas replicas) : ShardPart
{
    // A notice outlasts two that are lost.
    private const int ChecksOfNotice = 3;

    // More than were under way when the partition stopped growing.
    private const int NearChangesMax = 1000;

    private static readonly TimeSpan FarBehindFor = TimeSpan.FromSeconds(10);

    private readonly Dictionary<(ReplicaAddress Replica, NodeName Node), (TimeSpan At, bool IsExhausted)> _notices = [];
    private readonly Dictionary<ReplicaAddress, TimeSpan> _farBehindUntil = [];
    private (bool IsFull, bool IsExhausted) _announced;

    private bool HasAnyFull => _notices.Count > 0 || shard.Memory.IsFull;

    /// <summary>True if the primaries that are not full are no majority. Writes that add data are then refused.</summary>
    public bool LacksRoom(HostedReplica hosted) => HasAnyFull && !IsMajority(hosted, node => !IsFull(hosted, node));

    /// <summary>True if there is no majority without a full primary, because others are full or unreachable.</summary>
    public bool NeedsFull(HostedReplica hosted) => HasAnyFull && Needs(hosted, node => IsFull(hosted, node));

    /// <summary>True if a primary is full, and a majority is reachable without full primaries.</summary>
    public bool IsSpared(HostedReplica hosted, NodeName node) => HasAnyFull && IsFull(hosted, node) && !NeedsFull(hosted);

    /// <summary>True if there is no majority without a primary that has used its reserve.</summary>
    public bool NeedsExhausted(HostedReplica hosted) => HasAnyFull && Needs(hosted, node => IsExhausted(hosted, node));

    /// <summary>True if a primary has used its reserve, so that it takes only removes.</summary>
    public bool IsExhausted(HostedReplica hosted, NodeName node) =>
        node == shard.Self ? shard.Memory.IsExhausted : _notices.GetValueOrDefault((hosted.Address, node)).IsExhausted;

    /// <summary>True if this node is full, and still takes the parts of a sync.</summary>
    /// <remarks>A replica that has been full for long would only use up the reserve. It tries that only if a vote waits for it.</remarks>
    public bool UsesReserve(HostedReplica hosted) => shard.Rules.UsesReserve && !shard.Memory.IsExhausted
        && ((LacksRoom(hosted) && !IsFarBehind(hosted)) || (hosted.IsPulling && NeedsFull(hosted)));

    /// <summary>False if memory or disk cannot take the changes that a request would wait for.</summary>
    public bool CanCatchUp(HostedReplica hosted) => !shard.IsFull
        || (shard.DiskTakesWrites && !shard.Memory.IsExhausted && NeedsFull(hosted) && !IsFarBehind(hosted));

    /// <summary>A peer has sent a part of a sync while this node is full.</summary>
    public void NoteAhead(HostedReplica hosted, DotSet clock)
    {
        if (hosted.Replica.Resolve(clock).Except(hosted.Replica.Clock).Count > NearChangesMax) NoteFarBehind(hosted);
    }

    /// <summary>The reserve is too small for what the replica lacks, such as a full transfer.</summary>
    public void NoteFarBehind(HostedReplica hosted) => _farBehindUntil[hosted.Address] = shard.Now + FarBehindFor;

    /// <summary>The others learn at once that there is less room. That there is more, they learn when the notices end.</summary>
    public void MemoryChanged()
    {
        if ((shard.Memory.IsFull && !_announced.IsFull) || (shard.Memory.IsExhausted && !_announced.IsExhausted)) Announce();
    }

    public override void AddRoutes(Routes routes) =>
        routes.On<MemoryIsFull>((at, notice) => _notices[(at.Replica, at.From)] = (shard.Now, notice.IsExhausted));

    public override void Check()
    {
        foreach (var (sender, notice) in _notices)
        {
            if (shard.Now - notice.At >= ChecksOfNotice * shard.Options.Repair.SyncInterval) _notices.Remove(sender);
        }

        Announce();
    }

    private void Announce()
    {
        _announced = (shard.Memory.IsFull, shard.Memory.IsExhausted);
        if (!shard.Memory.IsFull || !shard.Rules.AnnouncesFullMemory) return;

        var notice = new MemoryIsFull(Call: 0, shard.Memory.IsExhausted);
        foreach (var hosted in replicas.All.Where(hosted => hosted.Protocol.IsPrimary))
        {
            var peers = hosted.Protocol.Role.LocalPrimaries.Where(shard.Reaches);
            foreach (var peer in peers) shard.Effects.Send(peer, hosted.Address, notice);
        }
    }

    private bool IsFarBehind(HostedReplica hosted) => shard.Now < _farBehindUntil.GetValueOrDefault(hosted.Address);

    private bool IsFull(HostedReplica hosted, NodeName node) =>
        node == shard.Self ? shard.Memory.IsFull : _notices.ContainsKey((hosted.Address, node));

    private bool Needs(HostedReplica hosted, Func<NodeName, bool> isTight) =>
        PrimariesOf(hosted).Any(isTight) && !IsMajority(hosted, node => shard.Reaches(node) && !isTight(node));

    private bool IsMajority(HostedReplica hosted, Func<NodeName, bool> counts) =>
        2 * PrimariesOf(hosted).Count(counts) > PrimariesOf(hosted).Count() || !PrimariesOf(hosted).Any();

    private IEnumerable<NodeName> PrimariesOf(HostedReplica hosted) =>
        hosted.Protocol.IsPrimary ? hosted.Protocol.Role.LocalPrimaries.Append(shard.Self) : hosted.Protocol.Role.LocalPrimaries;
}
