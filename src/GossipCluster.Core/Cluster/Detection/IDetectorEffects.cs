using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Detection;

/// <summary>What leaves a <see cref="FailureDetector"/>. Only <see cref="Send"/> may call it back, to use a link.</summary>
internal interface IDetectorEffects
{
    /// <summary>A peer has become reachable or unreachable. The messages that wait for an unreachable one are dropped.</summary>
    void Report(NodeName peer, bool isReachable);

    void Send(NodeName to, DetectorMessage message);

    /// <summary>Disseminates a message to all members.</summary>
    void Spread(DetectorMessage message);

    /// <summary>The link to a peer has been closed for a while, and needs its connection no longer.</summary>
    void Disconnect(NodeName peer);
}
