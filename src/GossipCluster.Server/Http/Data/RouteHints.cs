using System.Collections.Concurrent;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Node.Http.Server;

namespace GossipCluster.Node.Http.Data;

/// <summary>Tells a client that asks for it which node coordinates a key, so that its next request need not be forwarded.</summary>
internal sealed class RouteHints(IStore store)
{
    public const string Header = "GossipCluster-Route";

    private const int TagLength = 8;

    // Nodes that have left would stay forever.
    private const int TextsMax = 4096;

    private readonly ConcurrentDictionary<(NodeName Coordinator, bool IsAtomic), string> _texts = new();

    public void AddTo(HttpContext http, in Key key, int n)
    {
        if (!http.Request.Headers.ContainsKey(Header) || store.CoordinatorOf(key, n) is not { } coordinator) return;

        // A starting node relays requests. Its client would take the tag of this node for that of the relay.
        if (http.Request.Headers.ContainsKey(RelayMiddleware.Header)) return;

        var route = (coordinator, key.IsAtomic);
        if (!_texts.TryGetValue(route, out var text))
        {
            if (_texts.Count >= TextsMax) _texts.Clear();
            text = $"{TagOf(store.Status.Name)} {TagOf(coordinator.Text)} {(key.IsAtomic ? "bucket" : "key")}";
            _texts[route] = text;
        }

        http.Response.Headers[Header] = text;
    }

    private static string TagOf(string node) => NodeTag.Of(cluster: 0, node)[..TagLength];
}
