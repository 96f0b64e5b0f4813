using System.Collections.Immutable;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>What the coordinator's disk does with a write that is not durable there.</summary>
internal enum OwnDisk : byte
{
    Writing,

    /// <summary>The disk is slow, hangs, or is full and tries again. It may still store the write.</summary>
    Late,

    /// <summary>The disk will never store the write.</summary>
    Refused,
}

/// <summary>The peers that got a write before it was durable here, as sets of <see cref="Candidates"/>, and their answers.</summary>
/// <remarks>A struct, so that a write allocates less. Never copy it.</remarks>
internal struct EarlyPeers
{
    private ulong _peers;
    private ulong _answered;
    private ImmutableStack<ReplicaEffect.Acknowledged>? _answers;

    /// <summary>True if any peer may have the write, also one that has refused it since.</summary>
    public bool WasSent { get; private set; }

    public OwnDisk OwnDisk { get; set; }

    /// <summary>The result of the operation, which the own disk may never confirm.</summary>
    public OperationResult? Result { get; set; }

    public readonly ImmutableStack<ReplicaEffect.Acknowledged> Answers => _answers ?? ImmutableStack<ReplicaEffect.Acknowledged>.Empty;

    /// <summary>How many peers may still answer.</summary>
    public readonly int SilentCount => Candidates.Count(_peers & ~_answered);

    public readonly bool Has(ulong peer) => (_peers & peer) != 0;

    public void Add(ulong peer)
    {
        _peers |= peer;
        WasSent = true;
    }

    public void Remove(ulong peer) => _peers &= ~peer;

    public void Note(ulong peer, ReplicaEffect.Acknowledged answer)
    {
        if (!Has(peer)) return;
        _answered |= peer;
        _answers = Answers.Push(answer);
    }
}
