using System.Globalization;
using System.Runtime.InteropServices;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Documents.Devices;
using GossipCluster.Json.Devices;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>Writes the lines of one exported partition. They become a file of a backup.</summary>
/// <param name="json">Receives the lines.</param>
/// <param name="family">That of the cluster; null if the export has nothing for devices.</param>
internal sealed class ExportLines(JsonBuffer json, Hex? family)
{
    // Most keys of Redis clients never expire.
    private static readonly string Never = Answer.Time(DateTimeOffset.MaxValue);

    private Key? _lastKey;
    private bool _hasEndedKeys;

    public void WriteHead(ExportPart part)
    {
        json.Raw("{"u8).Name("leaves"u8).String(Convert.ToBase64String(MemoryMarshal.AsBytes(part.Leaves.AsSpan())));
        json.Name("changed"u8).Raw((byte)'[');
        foreach (var leaf in part.Changed) json.Comma().Number(leaf);
        json.Raw("]"u8).Name("keys"u8).Number(part.KeyCount);
        if (part.MayBeTorn) json.Name("torn"u8).Boolean(true);
        if (family is { } known) json.Name("family"u8).String(known.ToString()).Name("records"u8).Number(part.RecordCount);
        json.Raw("}\n"u8);
    }

    public void Write(ExportPart part)
    {
        foreach (var exported in part.ReadValues())
        {
            if (DeviceExport.RecordOf(exported) is { } record) WriteRecord(exported, record);
            else WriteKey(exported, part.HasPiece);
        }

        if (part.Next is null) json.Raw("{\"end\":true}\n"u8);
    }

    private void WriteKey(ExportedValue exported, bool isPart)
    {
        var (key, value, expiresAt) = exported;
        json.Raw(key == _lastKey ? "{\"continues\":true,\"leaf\":"u8 : "{\"leaf\":"u8).Number(exported.Leaf);
        json.Name("type"u8).String(key.Type).Name("bucket"u8).String(key.Bucket).Name("key"u8).String(key.Name);
        json.Name("datatype"u8).String(TypeJson.Of(value.Type).Name).Name(isPart ? "part"u8 : "value"u8);
        FullView.Write(json, value, allVersions: false);
        if (expiresAt is { } end) json.Name("expires"u8).String(end == DateTimeOffset.MaxValue ? Never : Answer.Time(end));
        if (family is not null && DeviceExport.IdentityOf(exported) is { } identity)
            json.Name("identity"u8).String(identity.ToString("x8", CultureInfo.InvariantCulture));

        json.Raw("}\n"u8);
        _lastKey = key;
    }

    private void WriteRecord(ExportedValue exported, DeviceRecord record)
    {
        // A reader of version 0.5 stops here. The line differs from the last one, so an export that breaks off here is incomplete.
        if (!_hasEndedKeys) json.Raw("{\"end\":true,\"records_follow\":true}\n"u8);
        _hasEndedKeys = true;

        // Only the lines of keys begin with their leaf. The command counts these.
        json.Raw("{"u8).Name("record"u8).String(Convert.ToBase64String(record.Name.Span)).Name("leaf"u8).Number(exported.Leaf);
        json.Name("type"u8).String(exported.Key.Type).Name("bucket"u8).String(exported.Key.Bucket);
        json.Name("content"u8).String(Convert.ToBase64String(record.Value.Span)).Raw("}\n"u8);
    }
}
