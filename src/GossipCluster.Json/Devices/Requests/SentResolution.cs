using System.Text.Json.Serialization;

namespace GossipCluster.Json.Devices.Requests;

/// <summary>A refused change as its device has reported it. Applications store this, so later releases must read it.</summary>
internal sealed record ReportedWork(
    string Bucket, string User, string Device, Hex Mark, Hex Era, string Error, string Operations, SentWork Work);

/// <summary>Asks a node to take a change of the application in place of a refused one.</summary>
/// <param name="Device">The device that has reported the change.</param>
/// <param name="Mark">Its mark at that time.</param>
/// <param name="Era">The era of that mark.</param>
/// <param name="Work">The report, without its documents.</param>
/// <param name="Migrations">How many migrations of the bucket <paramref name="Versions"/> knows.</param>
/// <param name="Versions">The versions that the documents must have.</param>
/// <param name="Operations">Null to drop the change.</param>
/// <param name="Access">The selections, as in a <see cref="SyncRequest"/>.</param>
internal sealed record SentResolution(
    string Device, Hex Mark, Hex Era, SentWork Work, int Migrations = 0, IReadOnlyList<VersionRange>? Versions = null,
    RawJson? Operations = null, RawJson Access = default)
{
    /// <summary>True to only learn whether the change is still open.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OnlyAsks { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public RawJson Access { get; init; } = Access;
}
