using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>Keeps a shard within its share of the <see cref="RepairBudget"/>, and within its memory: a replica waits for room.</summary>
/// <remarks>
/// All peers would answer a replica with the same parts. So while one of them sends a long sync, the others wait. A sync for which a client
/// request waits (a <i>pull</i>) ignores the budget for a second.
/// </remarks>
internal sealed class RepairPacing(ShardContext shard) : ShardPart, IRepairRate
{
    private readonly TokenBucket _bucket = new(Math.Max(1, shard.Options.Repair.BytesPerSecondMax / shard.Count));
    private readonly Dictionary<(ReplicaAddress Replica, NodeName Peer), Flow> _flows = [];
    private readonly Queue<Flow> _waiting = new();

    // For each replica, the flow that has announced further parts.
    private readonly Dictionary<ReplicaAddress, Flow> _sources = [];

    // The transfer that may go on while memory is short.
    private Flow? _onlyTransfer;

    // Since the last report.
    private TimeSpan _reportedAt;
    private bool _hasSpent;
    private long _requests;
    private TimeSpan _latency;

    public override bool IsBusy => _waiting.Count > 0 || _hasSpent;

    public long BytesPerSecond => _bucket.BytesPerSecond;

    /// <summary>Requests that are held back.</summary>
    public int WaitingCount => _waiting.Count;

    /// <summary>Bytes that repairs received, since the start.</summary>
    public long ReceivedBytes { get; private set; }

    /// <summary>How often the rate was lowered because clients had to wait, since the start.</summary>
    public long Slowdowns { get; private set; }

    /// <summary>How long the source of a long sync may be silent before the other peers are asked.</summary>
    private TimeSpan SourcePatience => shard.Options.Repair.SyncPatience / 5;

    /// <summary>A client was answered after this time.</summary>
    public void NoteAnswer(TimeSpan latency)
    {
        _requests++;
        _latency += latency;
    }

    /// <summary>A sync starts. Its first answer is usually small, so nothing is reserved for it.</summary>
    public void NoteStart(HostedReplica hosted, NodeName node)
    {
        var flow = FlowOf(hosted, node);
        flow.HeardAt = shard.Now;
        flow.ExpectsSmallAnswer = true;
    }

    /// <summary>What was requested from a peer will not arrive.</summary>
    public void NoteBreak(HostedReplica hosted, NodeName node)
    {
        if (!_flows.TryGetValue((hosted.Address, node), out var flow)) return;
        Refund(flow);
        EndSource(flow);
        if (!flow.Waits) _flows.Remove((hosted.Address, node));
    }

    /// <summary>The peers that have sent nothing for <see cref="RepairOptions.SyncPatience"/>, although no request is held back.</summary>
    public List<(HostedReplica Hosted, NodeName Peer)> FindSilent() =>
    [
        .. from flow in _flows.Values
           where !flow.Waits && !IsAwaited(flow) && shard.Now - flow.HeardAt >= shard.Options.Repair.SyncPatience
           select (flow.Hosted, flow.Peer),
    ];

    public void Pull(HostedReplica hosted, NodeName node)
    {
        FlowOf(hosted, node).AwaitedUntil = shard.Now + HostedReplica.PullTimeout;
        hosted.Protocol.Sync.StartNow(node);
    }

    public bool MayRequest(HostedReplica hosted, NodeName node, bool isTransfer)
    {
        var flow = FlowOf(hosted, node);
        if (IsAwaited(flow)) return true;

        flow.WantsChunk = isTransfer || (flow.Waits && flow.WantsChunk);
        if (flow.Waits) return false;

        flow.Waits = !_bucket.HasRoom(shard.Now) || !IsTurnOf(flow);
        if (flow.Waits) _waiting.Enqueue(flow);
        else Reserve(flow);
        return !flow.Waits;
    }

    public override void AddRoutes(Routes routes)
    {
        routes.On<PeerMessage.SyncPart>((at, part) => Received(at, continuesSync: !part.IsComplete));
        routes.On<PeerMessage.TransferPart>((at, _) => Received(at, continuesSync: false));
        routes.On<PeerMessage.TransferNeeded>((at, _) => Received(at, continuesSync: false));
        routes.On<RepairOrder.SetRate>((_, order) =>
        {
            _bucket.BytesPerSecond = order.BytesPerSecond;
            if (order.IsSlowdown) Slowdowns++;
        });
    }

    public override void Tick()
    {
        for (var left = _waiting.Count; left > 0 && _bucket.HasRoom(shard.Now); left--)
        {
            var flow = _waiting.Dequeue();
            if (IsTurnOf(flow)) Release(flow);
            else _waiting.Enqueue(flow);
        }

        if (IsBusy && shard.Now - _reportedAt >= RepairBudget.Step) ReportUse();
    }

    public override void Check()
    {
        if (shard.Now - _reportedAt >= RepairBudget.Step) ReportUse();
    }

    private void ReportUse()
    {
        shard.Effects.Report(new RepairUse(shard.Index, BytesPerSecond, IsRepairing: IsBusy, _requests, _latency));
        _reportedAt = shard.Now;
        _hasSpent = false;
        _requests = 0;
        _latency = TimeSpan.Zero;
    }

    private bool IsTurnOf(Flow flow) => flow.WantsChunk ? HasMemoryFor(flow) : !HasOtherSource(flow);

    /// <summary>Another region sends slowly, and has other changes. So it neither waits nor makes others wait.</summary>
    private bool HasOtherSource(Flow flow) =>
        flow.IsLocal && _sources.TryGetValue(flow.Hosted.Address, out var source) && source.Peer != flow.Peer
        && (source.Waits || shard.Now - source.HeardAt < SourcePatience);

    /// <summary>A pull is faster than any other flow, so it takes over.</summary>
    private void OfferAsSource(Flow flow)
    {
        if (flow.IsLocal && (IsAwaited(flow) || !HasOtherSource(flow))) _sources[flow.Hosted.Address] = flow;
    }

    private void EndSource(Flow flow)
    {
        if (_sources.GetValueOrDefault(flow.Hosted.Address)?.Peer == flow.Peer) _sources.Remove(flow.Hosted.Address);
    }

    /// <summary>Transfers take memory until they end. If many shared what is left, none might reach its end.</summary>
    private bool HasMemoryFor(Flow flow)
    {
        if (!shard.Memory.IsShort) return true;
        if (shard.Memory.IsFull) return false;

        if (_onlyTransfer is not var (hosted, peer) || !(hosted.Protocol.Transfers.AcceptsFrom(peer) || hosted.Replica.Pending.IsRewriting))
            _onlyTransfer = flow;
        return _onlyTransfer.Hosted == flow.Hosted;
    }

    /// <summary>Sends a request that was held back.</summary>
    private void Release(Flow flow)
    {
        if (!shard.Rules.IsMadeLater) return;
        var protocol = flow.Hosted.Protocol;
        flow.Waits = false;
        var isWanted = flow.WantsChunk ? protocol.Transfers.AcceptsFrom(flow.Peer) : protocol.Role.MayFetch;
        if (!isWanted) return;

        // The peer was not silent while its request was held back. Otherwise a slow transfer would start again and again.
        flow.HeardAt = shard.Now;
        Reserve(flow);
        if (flow.WantsChunk) protocol.Transfers.RequestNow(flow.Peer);
        else protocol.Sync.StartNow(flow.Peer);
    }

    /// <summary>Counts the bytes that arrived, in place of those that were reserved for them.</summary>
    private void Received(Arrival at, bool continuesSync)
    {
        ReceivedBytes += at.Bytes;
        var flow = _flows.GetValueOrDefault((at.Replica, at.From));
        if (flow is not null)
        {
            flow.HeardAt = shard.Now;
            flow.ExpectsSmallAnswer = false;
            Refund(flow);
            if (continuesSync) OfferAsSource(flow);
            else EndSource(flow);
        }

        // A pull can bring what the rate permits in minutes. All other repairs would stop until that debt is paid.
        if (flow is not null && IsAwaited(flow)) return;
        _bucket.Spend(at.Bytes);
        _hasSpent = true;
    }

    private void Reserve(Flow flow)
    {
        if (flow.Reserved > 0 || flow.ExpectsSmallAnswer) return;
        flow.Reserved = shard.Options.Replication.PartBytesMax;
        _bucket.Spend(flow.Reserved);
    }

    private void Refund(Flow flow)
    {
        _bucket.Spend(-flow.Reserved);
        flow.Reserved = 0;
    }

    private bool IsAwaited(Flow flow) => shard.Now < flow.AwaitedUntil;

    private Flow FlowOf(HostedReplica hosted, NodeName node)
    {
        if (_flows.TryGetValue((hosted.Address, node), out var known)) return known;
        var flow = new Flow(hosted, node) { HeardAt = shard.Now };
        _flows.Add((hosted.Address, node), flow);
        return flow;
    }

    /// <summary>What one replica receives from one peer, until that peer falls silent.</summary>
    private sealed record Flow(HostedReplica Hosted, NodeName Peer)
    {
        public bool IsLocal => Hosted.Protocol.Role.IsLocal(Peer);

        /// <summary>When the peer last sent a part, or was asked for the first one.</summary>
        public TimeSpan HeardAt { get; set; }

        public bool ExpectsSmallAnswer { get; set; }

        /// <summary>Bytes that were paid for and have not arrived yet.</summary>
        public int Reserved { get; set; }

        /// <summary>Until when a client may wait for what the peer sends. The rate does not apply until then.</summary>
        public TimeSpan AwaitedUntil { get; set; }

        /// <summary>True while a request is held back.</summary>
        public bool Waits { get; set; }

        /// <summary>True if that request is for a chunk. It replaces a sync request, which could only start the transfer again.</summary>
        public bool WantsChunk { get; set; }
    }
}
