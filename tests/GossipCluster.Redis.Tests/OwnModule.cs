using System.Runtime.CompilerServices;
using GossipCluster.Core.Modules;

namespace GossipCluster.Redis.Tests;

/// <summary>These tests run without documents.</summary>
internal static class OwnModule
{
    [ModuleInitializer]
    internal static void Register() => Catalog.Register(new RedisModule());
}
