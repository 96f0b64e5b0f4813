using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using GossipCluster.Actors.Hosting;

namespace GossipCluster.Node.Embedding;

/// <summary>An application can enter this assembly in many places, and some check its declarations before there is a node.</summary>
internal static class Features
{
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "Each use of this assembly runs a node, which needs its features.")]
    internal static void Register() => NodeModules.Register();
}
