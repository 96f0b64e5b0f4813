using GossipCluster.Core.Data.Devices;
using GossipCluster.Core.Data.Documents;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Profiling;

/// <summary>Reads the items of one large key, to find the limits that it is near.</summary>
internal sealed class LargeKeySurvey(Replica replica, Key key)
{
    /// <summary>A smaller key is far from all limits.</summary>
    public const int KeyBytesMin = 1 << 20;

    private const int SliceBytes = 64 << 10;

    private readonly ItemTree _tree = replica.Durable.Keys[key];
    private readonly OperationLimits _limits = replica.Options.Limits;
    private (int Bytes, string? Pointer) _largestValue;
    private int _memberCount;

    public async Sliced<List<CapacityUse>> Run(Slicer slicer)
    {
        if (_tree.IsEmpty) return [];

        var isDocument = _tree.Type == DataType.Document;
        foreach (var slice in _tree.Slices(SliceBytes))
        {
            if (isDocument) MeasureMembers(slice);
            else MeasureValues(slice);
            await slicer.Visit(slice.ByteCount);
        }

        var name = Aliases.NameOf(key, _tree);
        List<CapacityUse> uses =
        [
            new(Capacity.KeyBytes, _tree.ByteCount, _limits.BytesMaxOf(key, _tree.Type), name),
            new(Capacity.ValueBytes, _largestValue.Bytes, _limits.RegisterBytesMax, name, _largestValue.Pointer),
        ];

        // A document with more members has grown by edits, which this limit does not stop.
        var membersMax = _limits.OperationItemsMax;
        if (_memberCount <= membersMax) uses.Add(new(Capacity.DocumentMembers, _memberCount, membersMax, name));
        if (isDocument && DeviceSurvey.HasDevices(replica.Durable.Keys, key)) uses.Add(await MeasureForDevices(slicer));
        return uses.FindAll(use => use.IsNearLimit);
    }

    private void MeasureValues(ItemTree slice)
    {
        foreach (ref readonly var item in slice)
        {
            if (ItemPath.IsOfValue(item.Path) && item.Payload.Length > _largestValue.Bytes) _largestValue = (item.Payload.Length, null);
        }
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
        var stored = new CapacityUse(Capacity.SyncedKeyBytes, _tree.ByteCount, Upload.ItemBytesMax, key);
        if (stored.IsNearLimit || !CapacityUse.IsNear(_tree.ByteCount, DeviceLimits.DocumentBytesMax)) return stored;

        var (text, _) = await DocumentTag.Read(_tree, replica.Table, now: 0, slicer);
        return new CapacityUse(Capacity.SyncedTextBytes, text.Length, DeviceLimits.DocumentBytesMax, key);
    }
}
