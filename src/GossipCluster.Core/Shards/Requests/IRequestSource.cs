namespace GossipCluster.Core.Shards.Requests;

/// <summary>The client of a request. The shard's thread reads it, and only if the request was slow.</summary>
public interface IRequestSource
{
    /// <summary>IP:PORT; null for the application in which the node runs.</summary>
    string? ClientAddress { get; }

    /// <summary>The name of the connection or of its token; empty if it has none.</summary>
    string ClientName { get; }
}
