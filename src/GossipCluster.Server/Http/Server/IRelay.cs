using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Server;

/// <summary>Lets another member answer a request.</summary>
internal interface IRelay
{
    /// <summary>Returns false, and leaves the request untouched, if no member is ready.</summary>
    Task<bool> TryForwardAsync(HttpContext http);

    /// <summary>Lets one node answer, however long it takes. Returns the answer for the caller if that node gives none.</summary>
    /// <param name="http">The request.</param>
    /// <param name="node">The HTTP address of the node.</param>
    /// <param name="isReachable">Whether the links reach it.</param>
    /// <param name="isLimited">Whether to add <see cref="NamedNodeMiddleware.LimitedHeader"/>.</param>
    Task<Refusal?> ForwardAsync(HttpContext http, Uri node, bool isReachable, bool isLimited);
}
