using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Devices;

/// <summary>Whether the request of a device was served. If not, none of its changes was processed.</summary>
public enum DeviceStatus
{
    /// <summary>It was served.</summary>
    Ok,

    /// <summary>The bucket does not have the mark that the device knows. It cannot tell which changes were applied.</summary>
    MarkLost,

    /// <summary>Old values were restored since the device's last sync. Its mark is intact.</summary>
    BucketRestored,

    /// <summary>The bucket has <see cref="DeviceLimits.DevicesMax"/> other devices.</summary>
    TooManyDevices,

    /// <summary>The user has <see cref="SyncDevice.UserDevicesMax"/> other devices.</summary>
    TooManyDevicesOfUser,

    /// <summary>The nodes have no memory for a new mark, or for the index of the bucket's tags.</summary>
    NoMemory,

    /// <summary>The index that the selection needs is not built.</summary>
    NoIndex,
}

/// <summary>The reply to a <see cref="SyncDevice"/>. Its mark and its documents are from the same moment.</summary>
/// <param name="Status">The other members have a meaning only with <see cref="DeviceStatus.Ok"/>.</param>
/// <param name="Mark">The id of the device's mark.</param>
/// <param name="Revision">How many of the device's changes were processed.</param>
/// <param name="Epoch">A number that grows before and after each restore of the bucket.</param>
/// <param name="Outcomes">Null if the device has sent no changes, and knows this revision.</param>
/// <param name="Ranges">The answers to the first ranges of the request, in order.</param>
public sealed record DeviceReply(
    DeviceStatus Status, ulong Mark, long Revision, long Epoch, Outcomes? Outcomes, IReadOnlyList<RangeAnswer> Ranges) : OperationResult
{
    // The numbers of the reply, or a span of refusals with a typical message.
    private const int PartBytes = 128;

    /// <summary>The era of the mark. If the request has named another one, nothing was processed or compared.</summary>
    public ulong Era { get; init; }

    /// <summary>See <see cref="History.OriginOf"/>. It is 0 exactly if the request has version 1.</summary>
    public ulong Origin { get; init; }

    /// <summary>The ids of the latest changes after the revision of the request, unless the request has brought them all.</summary>
    public IReadOnlyList<ulong> Recent { get; init; } = [];

    /// <summary>The migrations of the bucket; null if the device knows them. With them, no change was processed.</summary>
    public IReadOnlyList<MigrationNote>? Migrations { get; init; }

    /// <summary>Those of <see cref="SyncDevice.Open"/> that another change has replaced.</summary>
    public IReadOnlyList<ulong> Resolved { get; init; } = [];

    /// <summary>How many changes this request has applied.</summary>
    public int AppliedCount { get; init; }

    /// <summary>How many changes this request has refused.</summary>
    public int RefusedCount { get; init; }

    /// <inheritdoc/>
    public override long Size => (PartBytes * (1 + SpanCount)) + (sizeof(ulong) * (Recent.Count + Resolved.Count))
        + Ranges.Sum(answer => answer.Size) + (Migrations?.Sum(note => note.Size) ?? 0);

    /// <inheritdoc/>
    public override bool HasData => true;

    private int SpanCount => Outcomes?.Runs.Sum(run => run.Refused.Count) ?? 0;

    /// <inheritdoc/>
    public override void Write(WireWriter writer) => DeviceResults.Reply.Write(writer, this);
}

/// <summary>Either the sums of a range's children, or all differences in the range.</summary>
/// <param name="Range">The range.</param>
/// <param name="Sums">The sums of its 16 children; null if the answer has the differences.</param>
/// <param name="Documents">The documents that the device lacks.</param>
/// <param name="Gone">The tags that only the device has.</param>
public sealed record RangeAnswer(
    NameRange Range, IReadOnlyList<ulong>? Sums, IReadOnlyList<TaggedDocument> Documents, IReadOnlyList<ulong> Gone)
{
    /// <summary>Further documents that the device lacks, as positions in <see cref="SyncDevice.Have"/>.</summary>
    public IReadOnlyList<int> Kept { get; init; } = [];

    internal bool IsEqual => Sums is null && Documents.Count == 0 && Gone.Count == 0 && Kept.Count == 0;

    internal long Size => (sizeof(ulong) * (1L + (Sums?.Count ?? 0) + Documents.Count + Gone.Count + Kept.Count))
        + Documents.Sum(document => (long)document.Name.Length + document.Json.Length);
}

/// <summary>A document for a device.</summary>
public sealed record TaggedDocument(string Name, ulong Tag, ReadOnlyMemory<byte> Json)
{
    /// <summary>Its identity; 0 in version 1 of the protocol.</summary>
    public uint Identity { get; init; }

    /// <summary>True if its text is left out, because it is longer than <see cref="DeviceLimits.DocumentBytesMax"/>.</summary>
    public bool IsTooLarge => Json.IsEmpty;
}

/// <summary>The reply to a <see cref="ListDevices"/>. The total counts the devices of all pages.</summary>
public sealed record DevicePage(int Total, IReadOnlyList<DeviceSummary> Devices, bool HasMore) : OperationResult
{
    private const int NumberBytes = 32;

    /// <inheritdoc/>
    public override long Size => Devices.Sum(device => NumberBytes + device.Name.User.Length + device.Name.Device.Length);

    /// <inheritdoc/>
    public override bool HasData => true;

    /// <inheritdoc/>
    public override void Write(WireWriter writer) => DeviceResults.Page.Write(writer, this);
}

/// <summary>The reply to a <see cref="ForgetDevice"/>, a <see cref="RestoreDevices"/> or a <see cref="NoteRestore"/>.</summary>
/// <param name="DeviceCount">How many devices were forgotten or restored, or will be told.</param>
public sealed record RosterChange(int DeviceCount) : OperationResult
{
    /// <inheritdoc/>
    public override long Size => sizeof(int);

    /// <inheritdoc/>
    public override bool HasData => false;

    /// <inheritdoc/>
    public override void Write(WireWriter writer) => DeviceResults.Change.Write(writer, this);
}

/// <summary>A device, as an operator sees it.</summary>
/// <param name="Name">Its user and name.</param>
/// <param name="FirstSync">When it registered.</param>
/// <param name="LastSync">When it last synced. If it has only downloaded since, this can be ten minutes too early.</param>
/// <param name="Changes">How many of its changes were processed.</param>
/// <param name="Refused">How many of them were refused.</param>
public sealed record DeviceSummary(DeviceName Name, DateTimeOffset FirstSync, DateTimeOffset LastSync, long Changes, long Refused);
