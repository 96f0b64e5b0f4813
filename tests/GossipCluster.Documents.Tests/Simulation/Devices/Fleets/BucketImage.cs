using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Devices;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>A bucket at one moment, as a backup has it.</summary>
internal sealed record BucketImage(ulong Era, Dictionary<string, (string Text, uint? Identity)> Documents, List<DeviceRecord> Records)
{
    public static BucketImage Of(Replica replica, Key bucket, ulong era)
    {
        var image = new BucketImage(era, [], []);
        foreach (var (key, tree) in replica.Durable.Keys.Where(entry => entry.Key.Flat.StartsWith(bucket.BucketPrefix)).ToList())
        {
            var value = replica.Read(key);
            if (value is DocumentValue document)
                image.Documents[key.Name] = (Encoding.UTF8.GetString(document.Json.Span), DocumentIdentity.Of(tree, replica.Table, now: 0));
            else if (value is DataValue.Register record && DeviceRecords.Includes(key))
                image.Records.Add(new DeviceRecord(key.NameBytes.ToArray(), record.Value.ToArray()));
        }

        return image;
    }

    public string? TextOf(string key) => Documents.GetValueOrDefault(key).Text;

    public Job? JobOf(string key) => Job.Parse(TextOf(key));

    /// <summary>The ledger is never deleted, so a second attempt is refused.</summary>
    public AtomicBatch ToBatch()
    {
        var steps =
            from key in Documents.Keys.Union([Ledger.Key]).Order(StringComparer.Ordinal)
            let put = DocumentSteps.Put(TextOf(key) ?? Job.Totals.Text) with { Identity = Documents.GetValueOrDefault(key).Identity }
            select Translation.StepOf(key, new Operation.Conditional(put) { IfNoneMatch = [ValueTag.Any] });
        return new AtomicBatch(DataType.Document, [.. steps]);
    }
}
