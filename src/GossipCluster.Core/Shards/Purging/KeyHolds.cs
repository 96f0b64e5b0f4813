using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Core.Shards.Purging;

/// <summary>Holds writes back while <see cref="Rewrites"/> works on their keys. Each then comes before or after the rewrite.</summary>
internal sealed class KeyHolds(ShardContext shard, HostedReplicas replicas, RunningRequests running) : Admission
{
    // Ends a hold whose node has failed. It is far longer than a rewrite and its timeouts.
    private static readonly TimeSpan HoldTimeMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PullInterval = TimeSpan.FromMilliseconds(200);

    private readonly Dictionary<(NodeName From, ulong Call), Hold> _holds = [];
    private readonly List<KeyRequest> _waiting = [];

    public override bool IsBusy => _holds.Count > 0;

    public override void AddRoutes(Routes routes)
    {
        routes.On<HoldRequest>(Begin);
        routes.On<HoldEnd>(End);
    }

    public override bool Admits(KeyRequest request)
    {
        if (_holds.Count == 0 || !IsHeld(request)) return true;

        _waiting.Add(request);
        return false;
    }

    public override void Ended(KeyRequest request) => _waiting.Remove(request);

    public override void Tick()
    {
        foreach (var (name, hold) in _holds)
        {
            AnswerIfQuiet(name.From, name.Call, hold);
            if (shard.Now >= hold.EndsAt || (hold.Awaited is { } clock && hold.Hosted.HasAll(clock)))
            {
                _holds.Remove(name);
                _waiting.ForEach(request => request.Resume());
                _waiting.Clear();
            }
            else if (shard.Now >= hold.PullsAt && name.From != shard.Self)
            {
                hold.PullsAt = shard.Now + PullInterval;
                hold.Hosted.Pull(name.From);
            }
        }
    }

    private bool IsHeld(KeyRequest request) =>
        request.Operation.WithoutConditions() is { } change
        && TypeDefinition.Of(request.Command.Type).Rewriter?.IsRewrite(change) != true
        && _holds.Values.Any(hold => hold.Keys.Contains(request.Key) && !hold.Earlier.Contains(request));

    private void Begin(Arrival at, HoldRequest request)
    {
        if (!_holds.TryGetValue((at.From, request.Call), out var hold))
        {
            hold = new Hold(replicas[at.Replica], [.. request.Keys], shard.Now + HoldTimeMax);
            hold.Earlier.UnionWith(running.All.Where(write => hold.Keys.Contains(write.Key)).Except(_waiting));
            _holds.Add((at.From, request.Call), hold);
        }

        hold.OwesAnswer = true;
        AnswerIfQuiet(at.From, request.Call, hold);
    }

    private void AnswerIfQuiet(NodeName to, ulong call, Hold hold)
    {
        hold.Earlier.RemoveWhere(request => request.Phase == RequestPhase.Ended || !request.RunsHere);
        if (!hold.OwesAnswer || hold.Earlier.Count > 0) return;

        hold.OwesAnswer = false;
        shard.Send(to, hold.Hosted.Address, new HoldReply(call, hold.Hosted.Replica.Pending.Clock.ToSet()));
    }

    private void End(Arrival at, HoldEnd end)
    {
        if (!_holds.TryGetValue((at.From, end.Call), out var hold)) return;

        hold.Awaited = end.Clock;
        hold.PullsAt = shard.Now + PullInterval;
        Tick();
    }

    private sealed record Hold(HostedReplica Hosted, HashSet<Key> Keys, TimeSpan EndsAt)
    {
        /// <summary>The writes that had begun on this node. They go on, and the answer waits for them.</summary>
        public HashSet<KeyRequest> Earlier { get; } = [];

        public bool OwesAnswer { get; set; }

        /// <summary>A clock with the rewrites; null until they have ended.</summary>
        public DotSet? Awaited { get; set; }

        public TimeSpan PullsAt { get; set; } = TimeSpan.MaxValue;
    }
}
