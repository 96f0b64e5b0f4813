using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using static GossipCluster.Documents.Devices.DeviceLimits;

namespace GossipCluster.Documents.Devices;

/// <summary>Processes the changes of a device, and then compares its ranges. It may be repeated at any time.</summary>
/// <remarks>Without changes it counts as a read, although it may store the device's mark.</remarks>
public sealed record SyncDevice : OnDevices
{
    /// <summary>Creates a request.</summary>
    public SyncDevice(DeviceName device, IReadOnlyList<DeviceChange> changes, IReadOnlyList<RangeQuestion> ranges)
        : base(onlyReads: changes.Count == 0)
    {
        Device = device;
        Changes = changes;
        Ranges = ranges;
        Grows = changes.Any(change => change.Steps.Any(step => !step.Operation.OnlyRemoves));
    }

    /// <summary>The sender.</summary>
    public DeviceName Device { get; }

    /// <summary>Its oldest changes whose outcomes it does not know, in order.</summary>
    public IReadOnlyList<DeviceChange> Changes { get; private init; }

    /// <summary>The ranges to compare.</summary>
    public IReadOnlyList<RangeQuestion> Ranges { get; }

    /// <summary>The version of the protocol, from 1 to 3.</summary>
    public int Version { get; init; } = 1;

    /// <summary>The documents that the device may read and write.</summary>
    public DeviceAccess Access { get; init; } = DeviceAccess.Whole;

    /// <summary>What the node that has taken the request knows about restores of this cluster.</summary>
    public History History { get; init; }

    /// <summary>The era of the mark that the device knows.</summary>
    public ulong Era { get; init; }

    /// <summary>The <see cref="DeviceReply.Origin"/> that the device has got with its mark.</summary>
    public ulong Origin { get; init; }

    /// <summary>The tags of documents that the device can produce itself, so that the reply need not have them.</summary>
    public IReadOnlyList<ulong> Have { get; init; } = [];

    /// <summary>How many migrations of the bucket the sender knows. If that is not all, its changes wait.</summary>
    public int KnownMigrations { get; init; }

    /// <summary>The first changes of refused lines, for <see cref="DeviceReply.Resolved"/>.</summary>
    public IReadOnlyList<ulong> Open { get; init; } = [];

    /// <summary>The id of the device's mark; null to register.</summary>
    public ulong? Mark { get; init; }

    /// <summary>The revision of the mark whose outcomes the device has stored.</summary>
    public long Revision { get; init; }

    /// <summary>The epoch of the bucket that the device knows; null if it accepts any.</summary>
    public long? Epoch { get; init; }

    /// <summary>A user with so many devices in the bucket cannot register another one.</summary>
    public int UserDevicesMax { get; init; } = DeviceLimits.UserDevicesMax;

    /// <inheritdoc/>
    public override string? Complaint => Device.Complaint ?? CheckNumbers() ?? CheckRanges() ?? CheckChanges();

    /// <inheritdoc/>
    public override Capability? Needs =>
        Access.Needs
        ?? (Version > 2 ? Capability.TypedEdits : Changes.SelectMany(change => change.Steps).Max(step => step.Operation.Needs));

    internal bool NeedsSelections => Version > 1 || !Access.IsWhole;

    internal BucketView View => new(Access.Reads, HasIdentities: Version > 1);

    /// <summary>If its own batch changes the mark, the request runs again. That saves the device a round trip.</summary>
    public override Patience Patience => new() { ForChange = WaitTime, RunsAgain = true };

    /// <inheritdoc/>
    public override ICase<OperationResult> ResultForm => DeviceResults.Reply;

    /// <inheritdoc cref="DeviceChange.Checked"/>
    public override SyncDevice Checked(OperationLimits limits) =>
        Changes.Count == 0 ? this : this with { Changes = [.. Changes.Select(change => change.Checked(limits))] };

    private protected override async Sliced<OperationResult> Run(BucketDraft bucket, DeviceRoster roster)
    {
        var reply = await new DeviceSync(bucket, roster, this).Run();
        bucket.LacksMemory = reply.Status == DeviceStatus.NoMemory;
        return reply;
    }

    private string? CheckNumbers()
    {
        if (Version is < 1 or > 3) return "The version is 1, 2 or 3.";
        if (KnownMigrations < 0 || Open.Count > OpenMax) return $"migrations cannot be negative, and open has at most {OpenMax} ids.";
        if (Revision is < 0 or > NumberMax || Epoch is < 0 or > NumberMax) return $"Revision and epoch are from 0 to {NumberMax}.";
        if (UserDevicesMax is < 1 or > DevicesMax) return $"The limit of a user's devices is from 1 to {DevicesMax}.";
        return WaitTime < TimeSpan.Zero || WaitTime > WaitMax ? $"A request waits for 0 to {(int)WaitMax.TotalSeconds} seconds." : null;
    }

    private string? CheckRanges()
    {
        if (Have.Count > HaveMax) return $"A request offers at most {HaveMax} documents.";
        if (Ranges.Count > RangesMax) return $"A request has at most {RangesMax} ranges.";
        if (Ranges.Any(asked => !asked.Range.IsValid)) return $"A prefix has 0 to {NameRange.DigitsMax} hexadecimal digits.";
        if (Ranges.Any(asked => asked.Tags?.Count > RangeTagsMax)) return $"A range has at most {RangeTagsMax} tags. Send their sum.";
        return Ranges.Sum(asked => asked.Tags?.Count ?? 0) > TagsMax ? $"A request has at most {TagsMax} tags." : null;
    }

    private string? CheckChanges()
    {
        if (Changes.Count == 0) return null;
        if (Mark is null || Epoch is null) return "A request with changes must name mark and epoch. First send one without changes.";
        if (Changes.Count > ChangesMax) return $"A request has at most {ChangesMax} changes.";

        var lastOfRun = new Dictionary<ulong, DeviceChange>();
        foreach (var (position, change) in Changes.Index())
        {
            if (change.Start is < 1 or > NumberMax || change.Number is < 1 or > NumberMax)
                return $"The start and the number of a change are from 1 to {NumberMax}.";
            if (lastOfRun.TryGetValue(change.Run, out var last) && (change.Start != last.Start || change.Number != last.Number + 1))
                return "The changes of a run must have the same start, and consecutive numbers.";
            if (change.Complaint is { } complaint) return complaint;
            if (change.Needs.Any(needed => needed < 0 || needed >= position))
                return "A change can only need earlier changes of the same request.";

            lastOfRun[change.Run] = change;
        }

        return lastOfRun.Count > UploadRunsMax ? $"The changes of a request come from at most {UploadRunsMax} runs." : null;
    }
}
