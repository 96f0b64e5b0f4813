using System.Reflection;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests;

/// <summary>The paths of the built stand-in and the built command.</summary>
internal static class StandIns
{
    /// <summary>A program that has the command line of a node and answers some of its requests.</summary>
    public static string Binary => Metadata("StandIn");

    public static string Gossip => GossipCli.Published ?? Metadata("Gossip");

    private static string Metadata(string key) =>
        typeof(StandIns).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == key).Value!;
}
