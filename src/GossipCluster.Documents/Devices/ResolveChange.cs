using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Json.Devices;

namespace GossipCluster.Documents.Devices;

/// <summary>Applies a change of the application in place of a refused one of a device. Of all that replace it, one takes effect.</summary>
/// <remarks>It leaves the mark as it is. As a run of the device, it would push the device's own runs out of the mark.</remarks>
/// <param name="Device">The device that has reported the change.</param>
/// <param name="Mark">The id of its mark. A new mark does not know what the old one has applied.</param>
/// <param name="Era">The era of the mark at that time.</param>
/// <param name="Change">The repeat, which has no place in a run. Without steps, it drops the refused change.</param>
public sealed record ResolveChange(DeviceName Device, ulong Mark, ulong Era, DeviceChange Change) : OnDevices(onlyReads: false)
{
    private static readonly ChangeRefusal MarkLost =
        new("mark-lost", "The bucket no longer knows the device, so it cannot tell whether the change was applied.");

    private static readonly ChangeRefusal Uncertain =
        new("uncertain", "The cluster was restored, and cannot tell whether its backup has the change.");

    private static readonly ChangeRefusal PartlyRepeated =
        new("partly-repeated", "The change was made of several others, and some of them have taken effect before.");

    private static readonly ChangeRefusal NewMigration = new(SyncError.Migrated, "A migration of the bucket has begun meanwhile.");

    /// <summary>The documents that the change may write.</summary>
    public DeviceAccess Access { get; init; } = DeviceAccess.Whole;

    /// <inheritdoc cref="SyncDevice.KnownMigrations"/>
    public int KnownMigrations { get; init; }

    /// <summary>True if it changes nothing, and only returns a refusal that any resolution would get.</summary>
    public bool OnlyAsks { get; init; }

    /// <inheritdoc/>
    public override string? Complaint => this switch
    {
        { Change.Repeats: null } => "A resolution must name the change that it replaces.",
        { KnownMigrations: < 0 } => "The number of migrations cannot be negative.",
        _ => Device.Complaint ?? Change.Complaint,
    };

    /// <inheritdoc/>
    public override bool AddsData => Change.Steps.Any(step => !step.Operation.OnlyRemoves);

    /// <inheritdoc/>
    public override Capability? Needs => Access.Needs ?? Capability.TypedEdits;

    /// <inheritdoc/>
    public override ICase<OperationResult> ResultForm => DeviceResults.Resolution;

    /// <inheritdoc cref="DeviceChange.Checked"/>
    public override ResolveChange Checked(OperationLimits limits) =>
        Change.Steps.Count == 0 ? this : this with { Change = Change.Checked(limits) };

    private protected override async Sliced<OperationResult> Run(BucketDraft bucket, DeviceRoster roster)
    {
        if (roster.Find(Device) is not { } mark || mark.Id != Mark) return new Resolution(MarkLost);

        var repeats = new Repeats(roster, Device, new MarkEditor(mark, mark.Revision, bucket.SyncRules));
        var refusal = RefusalBefore(mark, repeats, roster);
        if (OnlyAsks) return new Resolution(refusal);

        if (refusal is null && Change.Steps.Count > 0) refusal = await new ChangeDraft(bucket, Access, documentCount: 0).Apply(Change);
        if (refusal is not null || bucket.LacksIndex) return new Resolution(refusal);

        if (bucket.SyncRules.RemembersResolutions) repeats.Add(Change);
        await repeats.Store();
        return new Resolution(Refusal: null);
    }

    private ChangeRefusal? RefusalBefore(DeviceMark mark, Repeats repeats, DeviceRoster roster)
    {
        if (repeats.HasAnyOf(Change)) return repeats.HasAllOf(Change) ? ChangeRefusal.Repeated : PartlyRepeated;
        if (mark.Era != Era && Change.Lines.Any(first => MayHaveForgotten(mark.Outcomes, first))) return Uncertain;
        if (Change.Steps.Count == 0) return Change.Refusal;
        if (repeats.RefuseEarly(Change) is { } early) return early;

        return KnownMigrations != roster.Migrations.Count ? NewMigration : null;
    }

    private static bool MayHaveForgotten(Outcomes outcomes, RepeatedChange first) =>
        first.Number > 0
        && (outcomes.Runs.FirstOrDefault(run => run.Id == first.Run) is { } run ? first.Number <= run.Uncertain : outcomes.Forgotten > 0);
}

/// <summary>The reply to a <see cref="ResolveChange"/>.</summary>
/// <param name="Refusal">Null if it has taken effect.</param>
public sealed record Resolution(ChangeRefusal? Refusal) : OperationResult
{
    /// <inheritdoc/>
    public override long Size => Refusal?.Message.Length ?? 0;

    /// <inheritdoc/>
    public override bool HasData => true;

    /// <inheritdoc/>
    public override void Write(WireWriter writer) => DeviceResults.Resolution.Write(writer, this);
}
