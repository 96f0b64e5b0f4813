using System.Globalization;
using System.Text.Json.Nodes;

namespace GossipCluster.Cli.Kubernetes;

/// <summary>A pod of the chart's StatefulSet. Its node has the same name.</summary>
internal sealed record Pod(string Name, int Index)
{
    public const string IndexLabel = "apps.kubernetes.io/pod-index";

    /// <summary>The chart's admission policy lets the StatefulSet drop only pods with this label.</summary>
    public const string LeftLabel = "gossip-cluster/left";

    public bool IsRunning { get; init; }

    public bool IsReady { get; init; }

    public bool IsStopping { get; init; }

    public bool IsMarkedAsLeft { get; init; }

    public static Pod Of(JsonNode json)
    {
        var metadata = json["metadata"]!;
        var labels = metadata["labels"]!;
        var containers = json["status"]?["containerStatuses"]?.AsArray() ?? [];
        var conditions = json["status"]?["conditions"]?.AsArray() ?? [];
        var readiness = conditions.FirstOrDefault(condition => (string?)condition?["type"] == "Ready");
        return new Pod((string)metadata["name"]!, int.Parse((string)labels[IndexLabel]!, CultureInfo.InvariantCulture))
        {
            IsRunning = containers.Any(container => container?["state"]?["running"] is not null),
            IsReady = (string?)readiness?["status"] == "True" && metadata["deletionTimestamp"] is null,
            IsStopping = metadata["deletionTimestamp"] is not null,
            IsMarkedAsLeft = labels[LeftLabel] is not null,
        };
    }
}
