namespace GossipCluster.MultiNode.TestKit;

/// <summary>One start of a node, until it ends. Disposing it ends the node.</summary>
internal interface INodeRun : IAsyncDisposable
{
    bool HasExited { get; }

    /// <summary>Completes with the exit code.</summary>
    Task<int> Exited { get; }

    /// <summary>Asks the node to stop in order. Returns false if it has not ended in time.</summary>
    Task<bool> StopAsync(TimeSpan patience);
}
