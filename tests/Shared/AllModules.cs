using System.Runtime.CompilerServices;
using GossipCluster.Core.Modules;
using GossipCluster.Documents;
using GossipCluster.Redis;

namespace GossipCluster.Tests;

/// <summary>Registers the modules of a node, for tests that use its parts without its host.</summary>
internal static class AllModules
{
    [ModuleInitializer]
    internal static void Register()
    {
        Catalog.Register(new DocumentsModule());
        Catalog.Register(new RedisModule());
    }
}
