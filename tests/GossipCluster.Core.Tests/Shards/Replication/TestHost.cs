using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Tests.Shards.Replication;

/// <summary>Hosts one protocol, and records its effects.</summary>
internal sealed class TestHost : IReplicaHost
{
    private readonly Queue<ITurnEnd> _atEndOfTurn = new();
    private int _durable;
    private int _effectsSeen;

    public TestHost(NodeName self, Replica replica, ReplicationOptions? options = null, Func<ulong>? random = null) =>
        Protocol = new ReplicaProtocol(
            self, replica, this, random ?? (() => 7), options ?? ReplicationOptions.Default, ReplicaRules.Default);

    public ReplicaProtocol Protocol { get; }

    public List<PeerMessage> Sent { get; } = [];

    /// <summary>The receivers of <see cref="Sent"/>.</summary>
    public List<NodeName> Receivers { get; } = [];

    public HashSet<NodeName> Unreachable { get; } = [];

    public List<Batch> Batches { get; } = [];

    public List<ReplicaEffect> Effects { get; } = [];

    public bool AreHintsFull { get; set; }

    public long RefusedUpTo { get; set; }

    public TimeSpan RetryWindow => TimeSpan.Zero;

    public TimeSpan MessageLifetimeMax => TimeSpan.Zero;

    public TimeSpan Uptime => TimeSpan.Zero;

    public bool SendsEarly => false;

    public long OldestRunningId => long.MaxValue;

    public TimeSpan Now => TimeSpan.Zero;

    public bool Reaches(NodeName node) => !Unreachable.Contains(node);

    public IEnumerable<NodeName> FindDeparted() => [];

    public TimeSpan? UptimeFor(NodeName peer) => Uptime;

    public bool IsLongAway(NodeName node) => false;

    public bool RefusesHints() => AreHintsFull;

    public bool MayRequest(NodeName peer, bool isTransfer) => true;

    public void Send(NodeName to, PeerMessage message)
    {
        Sent.Add(message);
        Receivers.Add(to);
    }

    public void Persist(Batch batch) => Batches.Add(batch);

    public void Report(ReplicaEffect effect) => Effects.Add(effect);

    public void AtEndOfTurn(ITurnEnd part) => _atEndOfTurn.Enqueue(part);

    public void EndTurn()
    {
        while (_atEndOfTurn.TryDequeue(out var part)) part.EndTurn();
    }

    /// <summary>Makes the batch durable that is being written, and returns it; null if there is none.</summary>
    public Batch? Commit()
    {
        if (_durable == Batches.Count) return null;
        Protocol.Durable(Batches[_durable]);
        return Batches[_durable++];
    }

    /// <summary>The disk refuses the batch that is being written.</summary>
    public void Lose()
    {
        _durable = Batches.Count;
        Protocol.Lost();
    }

    /// <summary>Ends turns, completes batches and runs slices, until the protocol asks for nothing more.</summary>
    public void Settle()
    {
        for (EndTurn(); _durable < Batches.Count || _effectsSeen < Effects.Count; EndTurn())
        {
            if (Commit() is not null || Effects[_effectsSeen++] is not ReplicaEffect.RunSlices) continue;
            while (Protocol.Commit.RunSlice()) EndTurn();
        }
    }
}
