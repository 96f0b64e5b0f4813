using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>The copies that a write needs beyond its <see cref="Candidates"/>. This base class stands for none.</summary>
internal class RemoteCopies
{
    public static readonly RemoteCopies None = new();

    public virtual bool IsMet => true;

    /// <summary>The outcome if too few nodes can still acknowledge; otherwise null.</summary>
    public virtual WriteOutcome.Unsatisfied? Unmet => null;

    public virtual bool HasAsked(NodeName node) => false;

    public virtual void Handle(in WriteInput input)
    {
    }

    /// <summary>Sends the write to the nodes that are to get it now.</summary>
    public virtual void Send(List<WriteEffect> effects)
    {
    }
}
