using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Devices;

namespace GossipCluster.Documents.Profiling;

/// <summary>Reads the items of one large document, to find the limits that its members are near.</summary>
internal sealed class LargeDocumentSurvey(Replica replica, Key key)
{
    private const int SliceBytes = 64 << 10;

    private readonly ItemTree _tree = replica.Durable.Keys[key];
    private readonly OperationLimits _limits = replica.Options.Limits;
    private (int Bytes, string? Pointer) _largestValue;
    private int _memberCount;

    public async Sliced<List<CapacityUse>> Run(Slicer slicer)
    {
        foreach (var slice in _tree.Slices(SliceBytes))
        {
            MeasureMembers(slice);
            await slicer.Visit(slice.ByteCount);
        }

        var name = Aliases.NameOf(key, _tree);
        List<CapacityUse> uses = [new(Capacity.ValueBytes, _largestValue.Bytes, _limits.RegisterBytesMax, name, _largestValue.Pointer)];

        // A document with more members has grown by edits, which this limit does not stop.
        var membersMax = _limits.OperationItemsMax;
        if (_memberCount <= membersMax) uses.Add(new(Capacity.DocumentMembers, _memberCount, membersMax, name));
        if (DeviceSurvey.HasDevices(replica.Durable.Keys, key)) uses.Add(await MeasureForDevices(slicer));
        return uses;
    }

    /// <summary>A large member has a large item, or so many appends that a slice begins with one.</summary>
    private void MeasureMembers(ItemTree slice)
    {
        var isFirst = true;
        foreach (ref readonly var item in slice)
        {
            if (!ItemPath.IsOfValue(item.Path)) return;
            if (DocumentPath.IsVersion(item.Path) && DocumentPath.HolderOf(item.Path).IsEmpty) _memberCount++;
            if (isFirst || item.ByteCount >= SliceBytes) MeasureMember(DocumentPath.PlaceOf(item.Path));
            isFirst = false;
        }
    }

    private void MeasureMember(ReadOnlySpan<byte> place)
    {
        var bytes = _tree.BytesBefore([.. place, ItemPath.Element + 1]) - _tree.BytesBefore(DocumentPath.VersionsAt(place));
        if (bytes > _largestValue.Bytes) _largestValue = (bytes, DocumentErrors.PointerOf(place));
    }

    /// <summary>The stored size comes first, so that the text of a huge document is never built.</summary>
    private async Sliced<CapacityUse> MeasureForDevices(Slicer slicer)
    {
        var stored = new CapacityUse(Capacity.SyncedKeyBytes, _tree.ByteCount, ChangeDraft.ItemBytesMax, key);
        if (stored.IsNearLimit || !CapacityUse.IsNear(_tree.ByteCount, DeviceLimits.DocumentBytesMax)) return stored;

        var (text, _) = await DocumentTag.Read(_tree, replica.Table, now: 0, slicer);
        return new CapacityUse(Capacity.SyncedTextBytes, text.Length, DeviceLimits.DocumentBytesMax, key);
    }
}
