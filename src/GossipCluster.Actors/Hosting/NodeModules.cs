using GossipCluster.Core.Modules;
using GossipCluster.Documents;
using GossipCluster.Redis;

namespace GossipCluster.Actors.Hosting;

/// <summary>The features that every node has.</summary>
public static class NodeModules
{
    /// <summary>Registers them for this process. Further calls do nothing.</summary>
    public static void Register()
    {
        Catalog.Register(new DocumentsModule());
        Catalog.Register(new RedisModule());
    }
}
