using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using static GossipCluster.Documents.Devices.DeviceLimits;

namespace GossipCluster.Documents.Devices;

/// <summary>
/// An operation for the devices that keep an offline copy of an atomic bucket of documents (docs/design.md#offline-devices).
/// </summary>
public abstract record OnDevices : OnBucket
{
    internal const byte WireCode = 248;

    private protected OnDevices(bool onlyReads)
        : base(DataType.Document) => OnlyReads = onlyReads;

    /// <summary>What makes the request as a whole invalid; null if nothing does.</summary>
    public virtual string? Complaint => null;

    /// <inheritdoc/>
    public override byte Code => WireCode;

    /// <inheritdoc/>
    public override OperationError? Check(int depth, ref OperationBudget budget) =>
        Complaint is { } sentence ? new OperationError(OperationProblem.WrongType, sentence, DataType.Document) : null;

    /// <inheritdoc/>
    public override void Write(WireWriter writer) => DeviceWire.Form.Write(writer, this);

    /// <inheritdoc/>
    public override async Sliced<StageResult> Draft(BucketDraft bucket)
    {
        var start = bucket.Drafts.Savepoint;
        var roster = new DeviceRoster(bucket);
        var result = await Run(bucket, roster);
        if (roster.Error is null) return bucket.ResultSince(start, result, error: null);

        // No change may stay without its mark.
        await bucket.RollBack(start);
        bucket.Awaited = null;
        return bucket.ResultSince(start, result: null, roster.Error);
    }

    private protected abstract Sliced<OperationResult> Run(BucketDraft bucket, DeviceRoster roster);
}

/// <summary>Lists devices, ordered by user and name.</summary>
/// <param name="Previous">The last device of the previous page; null for the first page.</param>
/// <param name="Count">The size of the page.</param>
public sealed record ListDevices(DeviceName? Previous, int Count) : OnDevices(onlyReads: true)
{
    /// <inheritdoc/>
    public override string? Complaint => Count is < 1 or > PageMax ? $"A page has 1 to {PageMax} devices." : Previous?.Complaint;

    /// <inheritdoc/>
    public override ICase<OperationResult> ResultForm => DeviceResults.Page;

    private protected override async Sliced<OperationResult> Run(BucketDraft bucket, DeviceRoster roster) =>
        await roster.List(Previous, Count);
}

/// <summary>Deletes the mark of a device. No request that names this mark has an effect afterwards.</summary>
public sealed record ForgetDevice(DeviceName Device) : OnDevices(onlyReads: false)
{
    /// <inheritdoc/>
    public override string? Complaint => Device.Complaint;

    /// <inheritdoc/>
    public override ICase<OperationResult> ResultForm => DeviceResults.Change;

    private protected override async Sliced<OperationResult> Run(BucketDraft bucket, DeviceRoster roster) =>
        new RosterChange(await roster.Forget(Device) ? 1 : 0);
}

/// <summary>Raises the epoch, before and after a restore. Each device stops until its application accepts that.</summary>
public sealed record NoteRestore() : OnDevices(onlyReads: false)
{
    /// <inheritdoc/>
    public override ICase<OperationResult> ResultForm => DeviceResults.Change;

    private protected override async Sliced<OperationResult> Run(BucketDraft bucket, DeviceRoster roster) =>
        new RosterChange(await roster.NoteRestore());
}
