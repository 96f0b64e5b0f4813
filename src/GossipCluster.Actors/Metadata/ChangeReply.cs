using Akka.Actor;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>The result of a change to the metadata.</summary>
public abstract record ChangeReply : INoSerializationVerificationNeeded
{
    private ChangeReply()
    {
    }

    /// <summary>The change is on this node's disk and on its way to the others. Also the reply if nothing had to change.</summary>
    /// <param name="Nodes">How many nodes are known to have it on disk, this one included. Only a change of the schema waits for others.</param>
    public sealed record Done(int Nodes) : ChangeReply;

    /// <summary>Nothing was changed.</summary>
    public sealed record Refused(MetadataError Error) : ChangeReply
    {
        /// <summary>True if the change was allowed, but has lost against one that another node made at the same time.</summary>
        public bool WasOvertaken { get; init; }
    }

    /// <summary>The result is unknown, because the node is starting or its disk is slow. The change may still happen.</summary>
    /// <param name="Sentence">For the operator.</param>
    public sealed record Undecided(string Sentence) : ChangeReply;
}
