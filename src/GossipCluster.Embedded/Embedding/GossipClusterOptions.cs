using System.Text.Json;
using GossipCluster.Actors.Configuration;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node;

/// <summary>The settings of a node inside an application. They come from the configuration section <c>GossipCluster</c>, and code can change them.</summary>
public sealed class GossipClusterOptions
{
    /// <summary>The name of the configuration section.</summary>
    public const string Section = "GossipCluster";

    /// <summary>The name of the node. Each instance needs its own, which stays the same when it restarts.</summary>
    /// <value>Default: <c>n1</c> for a node without <see cref="Seeds"/>. Required otherwise.</value>
    public string? Name { get; set; }

    /// <summary>The data directory. Each instance needs its own.</summary>
    /// <value>Default: <c>gossip-data</c> in the working directory.</value>
    public string Data { get; set; } = "gossip-data";

    /// <summary>The address at which other nodes reach this node.</summary>
    /// <value>HOST:PORT. Default: <c>127.0.0.1:4053</c>.</value>
    public string? Remote { get; set; }

    /// <summary>The <see cref="Remote"/> addresses of some nodes, in the same order on every instance. The first one creates the cluster.</summary>
    /// <value>Default: none, which creates a cluster with only this node.</value>
    public IList<string> Seeds { get; } = [];

    /// <summary>A secret from <c>gossip secret</c>, the same on every instance. Required if other machines can reach the node.</summary>
    public string? ClusterSecret { get; set; }

    /// <summary>The node's own HTTP address, for the <c>gossip</c> command and for other nodes while they start.</summary>
    /// <value>Default: a free port on the loopback address.</value>
    public string Http { get; set; } = "http://127.0.0.1:0";

    /// <summary>How long the application waits at its start until the node is ready. After that it starts anyway.</summary>
    /// <value>Default: 30 s, enough to read several million keys from disk.</value>
    public TimeSpan StartTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>All other settings, by their names in docs/reference/configuration.md, such as <c>zone</c> or <c>repair.sync-interval</c>.</summary>
    public IDictionary<string, string> Settings { get; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>The bucket types that the application needs. The node creates those that are missing, and adds missing indexes.</summary>
    /// <remarks>
    /// An invalid declaration is an error of the settings. Nothing else keeps the application from starting: the node tries until each type
    /// exists, and reports differences in the log and in the health check.
    /// </remarks>
    public IList<BucketTypeDeclaration> BucketTypes { get; } = [];

    /// <summary>What was wrong in the configuration. The start reports it together with all other errors.</summary>
    internal List<string> Errors { get; } = [];

    /// <summary>Reads the section. <c>ClusterSecret</c>, <c>CLUSTER_SECRET</c> and <c>cluster-secret</c> are the same key.</summary>
    internal void Read(IConfiguration section, string prefix = "")
    {
        foreach (var child in section.GetChildren())
        {
            var key = prefix + (child.Key.Any(char.IsLower) ? JsonNamingPolicy.KebabCaseLower.ConvertName(child.Key) : child.Key.ToLowerInvariant()).Replace('_', '-');
            var value = child.Value ?? (child["0"] is null ? null : string.Join(',', child.GetChildren().Select(element => element.Value)));
            if (value is null) Read(child, key == "settings" ? string.Empty : key + ".");
            else if (key.EndsWith("-file", StringComparison.Ordinal))
                Set(key[..^"-file".Length], NodeSettings.ContentOf(child.Path, value, Errors));
            else Set(key, value);
        }
    }

    internal IEnumerable<(string Key, string Value)> ToSettings()
    {
        (string Key, string? Value)[] own = [("name", Name ?? (Seeds.Count == 0 ? "n1" : null)), ("data", Data), ("remote", Remote), ("seeds", string.Join(',', Seeds)), ("cluster-secret", ClusterSecret), ("http", Http)];
        return own.Where(setting => !string.IsNullOrEmpty(setting.Value)).Select(setting => (setting.Key, setting.Value!)).Concat(Settings.Select(setting => (setting.Key, setting.Value)));
    }

    private void Set(string key, string value)
    {
        switch (key.Replace("-", string.Empty, StringComparison.Ordinal))
        {
            case "name": Name = value; break;
            case "data": Data = value; break;
            case "remote": Remote = value; break;
            case "seeds": Array.ForEach(value.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries), Seeds.Add); break;
            case "clustersecret": ClusterSecret = value; break;
            case "http": Http = value; break;
            case "starttimeout": SetStartTimeout(value); break;
            default: Settings[key] = value; break;
        }
    }

    private void SetStartTimeout(string text)
    {
        if (TimeSpan.TryParse(text, System.Globalization.CultureInfo.InvariantCulture, out var span)) StartTimeout = span;
        else if (HoconValues.DurationOf(text) is { } duration) StartTimeout = duration;
        else Errors.Add($"{Section}:{nameof(StartTimeout)} is '{text}', it must be a duration such as 30s or 00:00:30.");
    }
}
