using GossipCluster.EndToEnd.Tests.Nemesis.Checking;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Nemesis.Running;

/// <summary>The requests for one kind of number, such as a score or a counter in a map.</summary>
internal interface INumberRequests
{
    /// <summary>The kind of number, as one word.</summary>
    string Name { get; }

    /// <summary>Increments the number, and records the outcome in it.</summary>
    Task IncrementAsync(ClusterNode node, CollectedNumber number, long amount, CancellationToken cancel);

    /// <summary>Reads and resets the number, and records the outcome in it. Each request goes to a node of its own.</summary>
    Task CollectAsync(Func<ClusterNode> anyNode, CollectedNumber number, CancellationToken cancel);

    /// <summary>Returns 0 if the number does not exist, and null if the request has failed.</summary>
    Task<long?> ReadAsync(ClusterNode node, string key, CancellationToken cancel);
}
