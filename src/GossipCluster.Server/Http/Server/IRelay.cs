namespace GossipCluster.Node.Http.Server;

/// <summary>Lets another member answer a request.</summary>
internal interface IRelay
{
    /// <summary>Returns false, and leaves the request untouched, if no member is ready.</summary>
    Task<bool> TryForwardAsync(HttpContext http);
}
