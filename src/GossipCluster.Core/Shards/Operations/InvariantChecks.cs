using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Invariants;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Operations;

/// <summary>Checks in small steps whether replicas keep the rules of the kernel, while they continue to work. Changes no data.</summary>
internal sealed class InvariantChecks(ShardContext shard, HostedReplicas replicas, IAuditJournal journal) : ShardPart
{
    // To begin and end the check of a replica takes about as long as to check so many items.
    private const int ItemsPerReplica = 128;
    private const int RequestsMax = 16;
    private static readonly RoundTerms StampTerms = new() { Patience = TimeSpan.FromSeconds(2) };

    private readonly Queue<HostedReplica> _waiting = new();
    private readonly List<Running> _running = [];
    private readonly List<Request> _requests = [];
    private readonly List<Request> _nextRequests = [];
    private readonly Dictionary<ReplicaAddress, ReplicaInvariants> _results = [];
    private int _ticks;

    public override bool IsBusy => _running.Count > 0 || _waiting.Count > 0 || _nextRequests.Count > 0;

    /// <summary>
    /// Replies with a list of <see cref="ReplicaInvariants"/> of checks that start now; null if too many requests wait. A check lasts at
    /// most <paramref name="wait"/>.
    /// </summary>
    public void Begin(IReply<IReadOnlyList<ReplicaInvariants>?> reply, TimeSpan wait)
    {
        if (_nextRequests.Count >= RequestsMax) reply.Send(null);
        else _nextRequests.Add(new Request(reply, shard.Now + wait));
        Step(isLoaded: false);
    }

    /// <summary>Checks a replica without a request and reports violations to the journal.</summary>
    public void Add(HostedReplica hosted) => _waiting.Enqueue(hosted);

    public override void AddRoutes(Routes routes)
    {
        routes.On<PeerMessage.StampReply>(Receive);
        routes.On<DecisionsStopped>((at, _) => Add(replicas[at.Replica]));
    }

    public override void Tick()
    {
        if (IsBusy) Step(shard.IsLoaded);
    }

    private void Receive(Arrival at, PeerMessage.StampReply answer)
    {
        var running = _running.Find(running => running.Hosted.Address == at.Replica && running.Number == answer.Number);
        if (running?.Stamps.Receive(at.From, DotSet.Empty) == true) running.Check.Receive(at.From, answer);
    }

    private void Step(bool isLoaded)
    {
        DropLateRequests();
        if (_requests.Count == 0 && _nextRequests.Count > 0)
        {
            // A request that arrives during a round waits for the next one, because part of the current round was checked before the
            // request.
            _requests.AddRange(_nextRequests);
            _nextRequests.Clear();
            _results.Clear();
            foreach (var hosted in replicas.All.Where(hosted => !hosted.IsVacant)) _waiting.Enqueue(hosted);
        }

        if (!isLoaded || _ticks++ % ShardContext.LoadedTicksPerStep == 0) Walk();

        for (var i = _running.Count - 1; i >= 0; i--)
        {
            var running = _running[i];
            if (!running.Check.IsWalked || !running.Stamps.HasEnded) continue;
            _running.RemoveAt(i);
            End(running);
        }

        if (_running.Count > 0 || _waiting.Count > 0) return;
        foreach (var request in _requests) request.Reply.Send(_results.Values.ToArray());
        _requests.Clear();
    }

    /// <summary>Reads one replica after another. It does not wait for the answers of peers, which may need a connection first.</summary>
    private void Walk()
    {
        for (var left = shard.Options.Audit.KeysPerStep; left > 0;)
        {
            if (_running is [.., { Check: { IsWalked: false } check }])
            {
                left -= check.Step(left);
                if (check.IsWalked) check.End();
            }
            else if (_waiting.TryDequeue(out var next))
            {
                Begin(next);
                left -= ItemsPerReplica;
            }
            else
            {
                return;
            }
        }
    }

    /// <summary>Drops requests whose wait has ended, so that they neither cause checks nor delay other requests.</summary>
    private void DropLateRequests()
    {
        var hadAny = _requests.Count > 0;
        foreach (var requests in (List<Request>[])[_requests, _nextRequests])
        {
            foreach (var late in requests.Where(request => request.EndsAt <= shard.Now)) late.Reply.Send(null);
            requests.RemoveAll(request => request.EndsAt <= shard.Now);
        }

        if (hadAny && _requests.Count == 0) _waiting.Clear();
    }

    private void Begin(HostedReplica hosted)
    {
        if (InvariantCheck.TryBegin(hosted.Protocol) is not { } check)
        {
            _waiting.Enqueue(hosted);
            return;
        }

        var question = new PeerMessage.StampRequest(shard.NextNumber());
        var peers = check.Peers.Where(shard.Reachable.Contains);
        var stamps = new Round(shard, peers, StampTerms, peer => shard.Effects.Send(peer, hosted.Address, question));
        _running.Add(new Running(hosted, question.Number, check, stamps));
        stamps.Continue();
    }

    private void End(Running running)
    {
        var (address, check) = (running.Hosted.Address, running.Check);
        check.End();
        _results[address] = new ReplicaInvariants(address.N, address.Partition, check.Items, check.PeersAnswered, check.PeersCompared, check.ViolationCount, [.. check.Violations]);
        if (check.ViolationCount > 0) journal.Broken(address, check.ViolationCount, check.Violations);
    }

    private readonly record struct Request(IReply<IReadOnlyList<ReplicaInvariants>?> Reply, TimeSpan EndsAt);

    /// <param name="Hosted">The replica.</param>
    /// <param name="Number">The number of the request to peers.</param>
    /// <param name="Check">The check itself.</param>
    /// <param name="Stamps">Asks the peers for their clocks and hashes.</param>
    private sealed record Running(HostedReplica Hosted, ulong Number, InvariantCheck Check, Round Stamps);
}
