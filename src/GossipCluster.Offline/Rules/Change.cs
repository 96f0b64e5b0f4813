using System.Text.Json.Serialization;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>All states except the first are final.</summary>
internal enum ChangeState
{
    Waiting,
    Applied,
    Refused,
    Uncertain,
}

/// <summary>An atomic change that the device has made.</summary>
/// <param name="Id">Its place in the outbox.</param>
/// <param name="Run">The random id of its run, which is one start of the application.</param>
/// <param name="Start">The place of that run among the runs of the device.</param>
/// <param name="Number">Its place in the run, from 1 and without gaps.</param>
/// <param name="MadeAt">The device's time. It is only shown, and decides nothing.</param>
/// <param name="Steps">Once it is applied, only the steps whose documents the device has not downloaded since.</param>
/// <param name="Follows">The ids of the changes that store the documents, objects and elements that it builds on.</param>
internal sealed record Change(
    long Id, ulong Run, long Start, long Number, DateTimeOffset MadeAt, IReadOnlyList<Step> Steps, IReadOnlyList<long> Follows)
{
    public ChangeState State { get; init; }

    /// <summary>If a waiting change has a refusal, the device uploads that in place of the steps.</summary>
    public Refusal? Refusal { get; init; }

    /// <summary>True if it builds on a refused change that the application has dismissed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasLostBase { get; init; }

    [JsonIgnore]
    public bool HasFailed => State is ChangeState.Refused or ChangeState.Uncertain;

    /// <summary>The steps that the device lays over its confirmed documents.</summary>
    [JsonIgnore]
    public IReadOnlyList<Step> ShownSteps => HasFailed || Refusal is not null ? [] : Steps;

    /// <summary>The documents that can look different through this change. Defaults and repairs keep their meaning.</summary>
    public IReadOnlyList<string> ChangedKeys() =>
        [.. Steps.Where(step => !step.OnlyDefaults && !step.IsRepair).Select(step => step.Key).Distinct(StringComparer.Ordinal)];

    /// <summary>This change with the outcome that a mark has for it; null if it still waits.</summary>
    public Change? DecidedBy(Outcomes outcomes)
    {
        var run = outcomes.Runs.FirstOrDefault(listed => listed.Run == Run);
        if (run is null) return outcomes.MayHaveDropped(Run, Start) ? AsUncertain() : null;
        if (Number > run.Last) return null;
        if (run.Refused.FirstOrDefault(span => span.First <= Number && Number <= span.Last) is { } refused)
            return this with { State = ChangeState.Refused, Refusal = refused.Refusal };
        return Number <= run.Uncertain ? AsUncertain() : this with { State = ChangeState.Applied, Steps = ShownSteps, Refusal = null };
    }

    public Change AsUncertain() => this with { State = ChangeState.Uncertain, Refusal = null };
}
