using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;

namespace GossipCluster.Documents.Devices;

/// <summary>What a backup needs besides values, so that devices can heal a restored cluster (docs/design.md#offline-devices).</summary>
public static class DeviceExport
{
    /// <summary>Null for a key that clients see.</summary>
    public static DeviceRecord? RecordOf(ExportedValue exported) => exported is { Key.IsHidden: true, Value: DataValue.Register stored }
        ? new DeviceRecord(exported.Key.NameBytes.ToArray(), stored.Value)
        : null;

    /// <summary>Null for anything but a document of an atomic bucket.</summary>
    public static uint? IdentityOf(ExportedValue exported) => exported is { Key.IsAtomic: true, Value: DocumentValue }
        ? DocumentIdentity.Of(exported.Items.Tree, exported.Items.Table, now: 0)
        : null;
}
