using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Shards;

/// <summary>A search of some partitions on the node that a survey has chosen for them.</summary>
internal sealed record SearchOrder(NodeName Node, ReplicaAddress Address, SearchRequest Request)
{
    /// <summary>Null unless the search is a scan.</summary>
    public ScanTerms? Scan { get; init; }
}

/// <summary>Sends the searches of this shard's partitions to their nodes, and waits for the results.</summary>
internal sealed class Searches(ShardContext shard) : ShardPart, IHasRequests
{
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<ulong, RunningSearch> _running = [];

    public override bool IsBusy => _running.Count > 0;

    public int RequestCount => _running.Count;

    /// <summary>The result is <see cref="Findings.NotReady"/> if the node does not answer in time.</summary>
    public void Begin(IReply<Findings> client, SearchOrder order, TimeSpan timeout)
    {
        // A scan has no result before its end, so it gets all the time.
        var request = order.Request with { Call = shard.NextNumber(), Time = order.Scan is null ? timeout / 2 : timeout };
        var search = new RunningSearch(client, order with { Request = request }, shard.Now + timeout);
        _running.Add(request.Call, search);
        Ask(search);
    }

    public override void AddRoutes(Routes routes)
    {
        routes.On<SearchReply>((_, reply) => End(reply.Call, reply.Findings));
        routes.On<ScanReply>((_, reply) => End(reply.Call, reply.Findings));
    }

    public override void Tick()
    {
        foreach (var (call, search) in _running.ToArray())
        {
            var isAway = search.Order.Node != shard.Self && !shard.Reaches(search.Order.Node);
            if (isAway || shard.Now >= search.EndsAt) End(call, Findings.NotReady);
            else if (shard.Now >= search.AskAt) Ask(search);
        }
    }

    private void Ask(RunningSearch search)
    {
        search.AskAt = shard.Now + LatencyEstimate.Doubled(AskAgainAfter, search.TimesAsked);
        search.TimesAsked++;
        var (node, address, request) = search.Order;
        shard.Send(node, address, search.Order.Scan is { } terms ? new ScanRequest(request, terms) : request);
    }

    private void End(ulong call, Findings findings)
    {
        if (_running.Remove(call, out var search)) search.Client.Send(findings);
    }

    private sealed record RunningSearch(IReply<Findings> Client, SearchOrder Order, TimeSpan EndsAt)
    {
        public TimeSpan AskAt { get; set; }

        public int TimesAsked { get; set; }
    }
}
