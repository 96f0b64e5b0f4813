namespace GossipCluster.Core.Cluster.Membership;

/// <summary>The guards of a removal. Tests switch off one at a time, to prove that they detect it.</summary>
internal class RemovalRules
{
    public static RemovalRules Standard { get; } = new();

    public virtual bool Applies(RemovalGuard guard) => true;
}
