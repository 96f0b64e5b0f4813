using System.Text;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Migrations;

namespace GossipCluster.Offline.Rules.Recovery;

/// <summary>A change that has had an outcome. Its state is <see cref="ChangeState.Waiting"/> while it is sent again.</summary>
/// <param name="Age">The <see cref="BucketState.Age"/> at its outcome.</param>
/// <param name="Bytes">About what it takes in the file.</param>
/// <param name="Change">Null if it was not loaded.</param>
internal sealed record KeptChange(TimeSpan Age, long Bytes, Change? Change)
{
    private const int RowBytes = 250;
    private const int StepBytes = 100;
    private const int VersionBytes = 40;

    public bool IsResent => Change?.State == ChangeState.Waiting;

    public static KeptChange Of(Change change, TimeSpan age) =>
        new(age, RowBytes + change.Steps.Sum(BytesOf) + (change.Versions?.Sum(BytesOf) ?? 0), change);

    public static Change Applied(Change change) =>
        change with { State = ChangeState.Applied, Refusal = null, Starts = null, Behind = null, IsParked = false };

    /// <summary>A failed change only holds its number, because the application may have made up for it.</summary>
    public static Change Refused(Change change) => change with
    {
        State = ChangeState.Refused,
        Refusal = (change.Refusal ?? Refusal.Uncertain) with { Message = "The change had failed before the cluster was restored." },
        Steps = [],
        Follows = [],
        Behind = null,
        Starts = null,
        Versions = null,
        Identities = null,
        Creates = null,
    };

    public static bool IsRefusal(Change change) => change.Steps.Count == 0;

    private static long BytesOf(Step step) => StepBytes + (2 * BytesOf(step.Key)) + BytesOf(step.Json) + BytesOf(step.Fallback?.Json);

    private static long BytesOf(DocumentVersion version) => VersionBytes + BytesOf(version.Key) + BytesOf(version.Member);

    private static long BytesOf(string? text) => Encoding.UTF8.GetByteCount(text.AsSpan());
}
