using GossipCluster.Packaging.Tests.Packages;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace GossipCluster.Packaging.Tests.Images;

/// <summary>A service of <c>docker/compose.yaml</c> that is a node.</summary>
/// <param name="Name">Also its host name.</param>
/// <param name="Environment">Environment variables, with the defaults filled in.</param>
/// <param name="Port">The published container port for HTTP.</param>
/// <param name="Volumes">Each is NAME:PATH, or NAME:PATH:ro.</param>
internal sealed record NodeService(string Name, IReadOnlyDictionary<string, string> Environment, int Port, IReadOnlyList<string> Volumes);

/// <summary>Reads <c>docker/compose.yaml</c>.</summary>
internal sealed class ComposeFile
{
    private readonly YamlMappingNode _root = Yaml.Read(Repository.PathOf("docker", "compose.yaml"));

    /// <summary>The image of the nodes.</summary>
    public static string Image => $"gossip-cluster:{VersionTests.OfPackages}";

    public IReadOnlyList<string> Volumes => [.. ((YamlMappingNode)_root["volumes"]).Children.Keys.Select(key => key.ToString())];

    /// <summary>All images except that of the nodes.</summary>
    public IReadOnlyList<string> ImagesOfOthers =>
        [.. Services.Select(service => service.Settings["image"].ToString()).Where(image => image != Image)];

    public IReadOnlyList<NodeService> Nodes =>
    [
        .. from service in Services
           let settings = service.Settings
           where settings["image"].ToString() == Image && !settings.ContainsKey("entrypoint")
           select new NodeService(
               service.Name,
               Yaml.Merged((YamlMappingNode)settings["environment"]).ToDictionary(pair => pair.Key, pair => WithDefault(pair.Value.ToString()), StringComparer.Ordinal),
               int.Parse(settings["ports"][0].ToString().Split(':')[^1], System.Globalization.CultureInfo.InvariantCulture),
               Yaml.Texts(settings["volumes"])),
    ];

    public IEnumerable<(string Name, Dictionary<string, YamlNode> Settings)> Services =>
        ((YamlMappingNode)_root["services"]).Children.Select(service => (service.Key.ToString(), Yaml.Merged((YamlMappingNode)service.Value)));

    // ${NAME:-default}, at most once in a value.
    private static string WithDefault(string value)
    {
        var start = value.IndexOf("${", StringComparison.Ordinal);
        if (start < 0) return value;
        var end = value.IndexOf('}', start);
        return value[..start] + value[start..end].Split(":-")[1] + value[(end + 1)..];
    }
}

/// <summary>YAML as a tree.</summary>
internal static class Yaml
{
    public static YamlMappingNode Read(string path) => ReadAll(path)[0];

    /// <summary>All documents of a file, in order.</summary>
    public static IReadOnlyList<YamlMappingNode> ReadAll(string path)
    {
        using var reader = new StreamReader(path);
        var yaml = new YamlStream();
        yaml.Load(new Parser(reader));
        return [.. yaml.Documents.Select(document => (YamlMappingNode)document.RootNode)];
    }

    public static string[] Texts(YamlNode sequence) => [.. ((YamlSequenceNode)sequence).Select(item => item.ToString())];

    /// <summary>Resolves <c>&lt;&lt;: *other</c>. The mapping's own values take precedence.</summary>
    public static Dictionary<string, YamlNode> Merged(YamlMappingNode mapping)
    {
        var all = mapping.Children.TryGetValue(new YamlScalarNode("<<"), out var other) ? Merged((YamlMappingNode)other) : new Dictionary<string, YamlNode>(StringComparer.Ordinal);
        foreach (var (key, value) in mapping.Children.Where(pair => pair.Key.ToString() != "<<")) all[key.ToString()] = value;
        return all;
    }
}
