using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Devices;

/// <summary>Consecutive changes of a run that were refused for the same reason.</summary>
/// <param name="First">The number of the first change.</param>
/// <param name="Last">The number of the last change.</param>
/// <param name="Refusal">The reason. Its message is dropped after the device has stored it.</param>
/// <param name="Revision">The revision of the mark after the last change.</param>
public sealed record RefusedSpan(long First, long Last, ChangeRefusal Refusal, long Revision);

/// <summary>What has become of the changes of one run.</summary>
/// <param name="Id">The id of the run.</param>
/// <param name="Start">Its place among the runs of the device.</param>
/// <param name="Last">The changes up to this number were processed.</param>
/// <param name="Uncertain">Refusals up to this number were dropped, after the device had stored them.</param>
/// <param name="Refused">The later refusals, in order.</param>
public sealed record DeviceRun(ulong Id, long Start, long Last, long Uncertain, IReadOnlyList<RefusedSpan> Refused)
{
    /// <summary>The <see cref="DeviceChange.Id"/> of the last change.</summary>
    public ulong Head { get; init; }

    internal bool HasApplied(long number) =>
        number > Uncertain && number <= Last && !Refused.Any(span => span.First <= number && number <= span.Last);
}

/// <summary>What has become of the changes of a device. Its size is bounded, and it says where it has dropped knowledge.</summary>
/// <param name="Forgotten">The greatest start of a run that was dropped; 0 if none was.</param>
/// <param name="Runs">The latest runs.</param>
public sealed record Outcomes(long Forgotten, IReadOnlyList<DeviceRun> Runs)
{
    private static readonly Form<RefusedSpan> SpanForm = Forms.Fields(
        Forms.Long, Forms.Long, ChangeRefusal.Form, Forms.Long,
        (first, last, refusal, revision) => new RefusedSpan(first, last, refusal, revision),
        span => (span.First, span.Last, span.Refusal, span.Revision));

    private static readonly Form<DeviceRun> RunForm = Forms.Fields(
        Forms.Fixed64, Forms.Long, Forms.Long, Forms.Long, Forms.ListOf(SpanForm),
        (id, start, last, uncertain, refused) => new DeviceRun(id, start, last, uncertain, refused),
        run => (run.Id, run.Start, run.Last, run.Uncertain, run.Refused));

    private static readonly Form<DeviceRun> RunWithHead =
        Forms.Fields(RunForm, Forms.Fixed64, (run, head) => run with { Head = head }, run => (run, run.Head));

    /// <summary>The form of 0.5.</summary>
    internal static Form<Outcomes> Form { get; } = FormWith(RunForm);

    internal static Form<Outcomes> FormWithHeads { get; } = FormWith(RunWithHead);

    private static Form<Outcomes> FormWith(Form<DeviceRun> run) =>
        Forms.Fields(Forms.Long, Forms.ListOf(run), (forgotten, runs) => new Outcomes(forgotten, runs), all => (all.Forgotten, all.Runs));
}
