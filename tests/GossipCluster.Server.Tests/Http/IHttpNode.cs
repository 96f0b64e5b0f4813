namespace GossipCluster.Node.Tests.Http;

/// <summary>A node that tests reach over HTTP. They know only its address.</summary>
public interface IHttpNode
{
    /// <summary>The address that the node listens on.</summary>
    Uri Address { get; }
}
