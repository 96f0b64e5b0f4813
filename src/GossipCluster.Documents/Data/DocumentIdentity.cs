using System.Buffers.Binary;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Data;

/// <summary>Tells a document of an atomic bucket from an earlier one with the same key.</summary>
/// <remarks>
/// It is odd if the document was created from defaults. A document of 0.5 stores none, so its stamp takes that place. A key does not show
/// that its document was deleted and created again. After a restore, a device's change would also count a second time in a document that
/// somebody has rescued by hand. A dot cannot serve, because compactions and restores replace dots. A device chooses the identities of the
/// documents that it creates, so a creation that is sent again gives the same one.
/// <para>An identity takes four bytes, so one in two billion new documents has that of its predecessor.</para>
/// </remarks>
internal static class DocumentIdentity
{
    public static readonly Form<uint> Form = new(
        (ref reader) => BinaryPrimitives.TryReadUInt32LittleEndian(reader.ReadBytes(sizeof(uint)), out var identity) ? identity : 0,
        (writer, identity) =>
        {
            BinaryPrimitives.WriteUInt32LittleEndian(writer.GetSpan(sizeof(uint)), identity);
            writer.Advance(sizeof(uint));
        });

    /// <summary>Null if the items are no document at this time.</summary>
    public static uint? Of(ItemTree tree, ReplicaTable table, long now) => In(tree, KeyNotes.Of(tree, table, now));

    /// <summary>The identity for a new version of the document itself; null if that stores none.</summary>
    public static uint? ForVersion(OperationStager stager, EditDocument? edit, bool isDefault)
    {
        if (!stager.Context.IsAtomic) return null;

        var cursor = stager.Cursor;
        var existing = In(cursor.Original, cursor.Notes);
        var firstDot = new UInt128(cursor.SelfId.Generation, (ulong)cursor.Self.Next);
        return edit?.Identity ?? existing ?? edit?.IdentityIfNew ?? WithParity(DocumentItem.StampOf(firstDot), isDefault);
    }

    /// <summary>There are several versions only after decisions were lost. The greatest identity counts then.</summary>
    private static uint? In(ItemTree tree, KeyNotes? notes)
    {
        if (tree.IsEmpty || tree.Type != DataType.Document) return null;

        uint? greatest = null;
        foreach (ref readonly var item in tree.At(DocumentPath.VersionsAt([tree.RootByte])))
        {
            if (item.Payload.IsEmpty || notes?.Has(item) == true) continue;

            var version = new DocumentItem(item.Payload);
            greatest = Math.Max(greatest ?? 0, version.Identity ?? WithParity(version.Stamp, isOdd: version.Timestamp < 0));
        }

        return greatest;
    }

    private static uint WithParity(uint hash, bool isOdd) => isOdd ? hash | 1 : hash & ~1U;
}
