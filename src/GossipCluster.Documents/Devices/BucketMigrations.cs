using System.Text;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Devices;

/// <summary>A migration that has begun in a bucket.</summary>
/// <param name="Member">The name of the version in the documents.</param>
/// <param name="To">The version that it gives them.</param>
/// <param name="Prefix">The text with which their keys begin.</param>
public sealed record MigrationNote(string Member, long To, string Prefix)
{
    internal static readonly Form<MigrationNote> Form = Forms.Fields(
        Forms.Text(Key.NameBytesMax), Forms.Long, Forms.Text(Key.NameBytesMax),
        (member, to, prefix) => new MigrationNote(member, to, prefix), note => (note.Member, note.To, note.Prefix));

    internal bool IsValid =>
        Encoding.UTF8.GetByteCount(Member) <= Key.NameBytesMax && Encoding.UTF8.GetByteCount(Prefix) <= Key.NameBytesMax
        && To is > 0 and <= DeviceLimits.NumberMax;

    internal long Size => Member.Length + sizeof(long) + Prefix.Length;
}

/// <summary>Lists the migrations of a bucket, after it has added one that is new.</summary>
/// <remarks>
/// A migration is noted before its first write. From then on, the bucket takes no change from a device that does not know it. So each
/// change can say which versions of its documents it is meant for, without a cost for buckets that are never migrated.
/// </remarks>
/// <param name="Added">Null to only list them.</param>
public sealed record NoteMigration(MigrationNote? Added) : OnDevices(onlyReads: Added is null)
{
    /// <inheritdoc/>
    public override string? Complaint => Added is { IsValid: false }
        ? $"A migration has a member and a prefix of at most {Key.NameBytesMax} bytes, and leads to a version above 0."
        : null;

    /// <inheritdoc/>
    public override Capability? Needs => Capability.TypedEdits;

    /// <inheritdoc/>
    public override ICase<OperationResult> ResultForm => DeviceResults.Migrations;

    private protected override async Sliced<OperationResult> Run(BucketDraft bucket, DeviceRoster roster)
    {
        var known = roster.Migrations;
        if (Added is not null && !known.Contains(Added) && known.Count < DeviceLimits.MigrationsMax)
            await roster.StoreMigrations([.. known, Added]);

        return new MigrationList(roster.Migrations);
    }
}

/// <summary>The reply to a <see cref="NoteMigration"/>. It lacks the added one if the bucket has too many.</summary>
public sealed record MigrationList(IReadOnlyList<MigrationNote> Notes) : OperationResult
{
    /// <inheritdoc/>
    public override long Size => Notes.Sum(note => note.Size);

    /// <inheritdoc/>
    public override bool HasData => true;

    /// <inheritdoc/>
    public override void Write(WireWriter writer) => DeviceResults.Migrations.Write(writer, this);
}
