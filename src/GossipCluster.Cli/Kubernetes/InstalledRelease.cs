using System.Globalization;
using System.Text.Json.Nodes;

namespace GossipCluster.Cli.Kubernetes;

/// <summary>What exists of a release before an install or upgrade. Under Argo CD, the chart's templates cannot see it.</summary>
/// <param name="Replicas">Of its StatefulSet; null if there is none.</param>
/// <param name="Region">Null if its nodes have none.</param>
/// <param name="SizeByDisks">The number of pods that would use all of its disks.</param>
internal sealed record InstalledRelease(int? Replicas, string? Region, int SizeByDisks)
{
    public static InstalledRelease Of(string release, JsonNode? statefulSet, IEnumerable<string> claims)
    {
        var spec = statefulSet?["spec"];
        var variables = spec?["template"]?["spec"]?["containers"]?[0]?["env"]?.AsArray() ?? [];
        var region = variables.FirstOrDefault(variable => (string?)variable?["name"] == "GOSSIPCLUSTER__REGION");
        var prefix = $"data-{release}-";
        var sizes =
            from claim in claims
            where claim.StartsWith(prefix, StringComparison.Ordinal)
            select ushort.TryParse(claim.AsSpan(prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var pod) ? pod + 1 : 0;
        return new InstalledRelease((int?)spec?["replicas"], (string?)region?["value"], sizes.DefaultIfEmpty().Max());
    }

    /// <summary>Why it must not get these values; null if it may.</summary>
    public string? Refuse(int size, string? region)
    {
        if (Replicas is null or 0 && SizeByDisks > size)
            return $"The stopped cluster has disks for {SizeByDisks} nodes. Start it with size={SizeByDisks}, and then scale down.";

        return Region is not null && Region != region ? $"region.name must stay {Region}. A node cannot change its region." : null;
    }
}
