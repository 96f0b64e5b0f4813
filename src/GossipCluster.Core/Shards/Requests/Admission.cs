using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>A condition that some requests must meet before their coordinator runs them. Each kind ignores all other requests.</summary>
/// <remarks>A kind that keeps a request later calls <see cref="KeyRequest.Resume"/>. The request then passes all kinds again.</remarks>
internal abstract class Admission : ShardPart
{
    /// <summary>The reply to a command that no node shall coordinate; null if it may start.</summary>
    public virtual WriteReply? Refuse(WriteCommand command) => null;

    /// <summary>Creates the request for a command that only this kind can run; null for all other commands.</summary>
    public virtual KeyRequest? Take(RequestParts requestParts, HostedReplica hosted, WriteCommand command) => null;

    /// <summary>Says which nodes may coordinate a write, and how many copies it needs.</summary>
    public virtual void Plan(WriteCommand command, ref WriteQuorum quorum, ref WriteOptions options)
    {
    }

    /// <summary>True if the request may go on now. Otherwise this kind keeps it.</summary>
    public virtual bool Admits(KeyRequest request) => true;

    /// <summary>Adds what the replica must know to run a request that this kind has admitted.</summary>
    public virtual void Amend(KeyRequest request, ref WriteContext context)
    {
    }

    /// <summary>The replica has refused a request. Returns the error for the client, or null if this kind keeps the request.</summary>
    public virtual OperationError? Refused(KeyRequest request, OperationError error) => error;

    /// <summary>A write is durable on this node.</summary>
    public virtual void Committed(KeyRequest write)
    {
    }

    /// <summary>False if the copy on a peer with this stamp must not count.</summary>
    public virtual bool Counts(KeyRequest write, Stamp peer) => true;

    /// <summary>The reply for a failure that this kind has caused; null for the usual reply.</summary>
    public virtual WriteReply? Explain(KeyRequest request, WriteOutcome failure) => null;

    /// <summary>A request has ended, so what this kind has recorded about it can go.</summary>
    public virtual void Ended(KeyRequest request)
    {
    }
}
