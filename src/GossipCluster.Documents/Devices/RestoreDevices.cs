using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Devices;

/// <summary>Writes the records of a backup into a bucket of a new cluster. Those that the bucket has already stay as they are.</summary>
/// <param name="Era">The <see cref="History.Era"/> of the new cluster.</param>
/// <param name="Records">Some records of the bucket.</param>
public sealed record RestoreDevices(ulong Era, IReadOnlyList<DeviceRecord> Records) : OnDevices(onlyReads: false)
{
    /// <summary>The most records in one operation.</summary>
    public const int RecordsMax = 256;

    /// <summary>The most bytes of their values.</summary>
    public const int BytesMax = 1 << 20;

    private static readonly Form<DeviceRecord> RecordForm = Forms.Fields(
        Forms.Bytes(Key.NameBytesMax), Forms.Bytes(BytesMax), (name, value) => new DeviceRecord(name, value), one => (one.Name, one.Value));

    internal static Form<RestoreDevices> Form { get; } = Forms.Fields(
        Forms.Fixed64, Forms.ListOf(RecordForm, RecordsMax), (era, all) => new RestoreDevices(era, all), one => (one.Era, one.Records));

    /// <inheritdoc/>
    public override bool AddsData => true;

    /// <inheritdoc/>
    public override string? Complaint
    {
        get
        {
            if (Era == 0) return "The era of a restored cluster cannot be 0.";
            if (Records.Count > RecordsMax || Records.Sum(record => (long)record.Value.Length) > BytesMax)
                return $"A request restores at most {RecordsMax} records with {BytesMax} bytes.";
            return Records.All(DeviceRecords.IsValid) ? null : "A record of devices is damaged, or comes from a newer version.";
        }
    }

    /// <inheritdoc/>
    public override ICase<OperationResult> ResultForm => DeviceResults.Change;

    private protected override async Sliced<OperationResult> Run(BucketDraft bucket, DeviceRoster roster)
    {
        foreach (var record in Records) await roster.Restore(record, Era);
        return new RosterChange(Records.Count(record => record.Name.Span.StartsWith(DeviceRecords.MarkPrefix)));
    }
}
