using System.Text;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;

namespace GossipCluster.Actors.Configuration;

/// <summary>The configuration files that come with the product. They are embedded, and also lie beside the binary for operators to read.</summary>
public static class GossipHocon
{
    /// <summary>The names of the profiles.</summary>
    public static IReadOnlyList<string> Profiles { get; } = ["local", "lan", "wan", "large"];

    /// <summary>All settings of <c>gossip-cluster</c> with their defaults.</summary>
    public static Config Reference { get; } = Read("reference.conf");

    /// <summary>The settings of Akka.NET.</summary>
    public static Config Akka { get; } = Read("akka.conf");

    /// <summary>A profile: only the settings that differ from the defaults.</summary>
    /// <param name="name">One of <see cref="Profiles"/>.</param>
    public static Config Profile(string name) => Read($"profiles/{name}.conf");

    /// <summary>The configuration of a node for which nothing else is set.</summary>
    public static Config Defaults(string profile) => Profile(profile).WithFallback(Akka).WithFallback(Reference).WithFallback(DistributedPubSub.DefaultConfig());

    private static Config Read(string name)
    {
        using var stream = typeof(GossipHocon).Assembly.GetManifestResourceStream($"hocon/{name}")
            ?? throw new InvalidOperationException($"hocon/{name} is not embedded.");
        using var reader = new StreamReader(stream, Encoding.UTF8);
        return ConfigurationFactory.ParseString(reader.ReadToEnd());
    }
}
