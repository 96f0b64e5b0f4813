using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Shards.Atomic;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Devices;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Profiling;
using GossipCluster.Documents.Shards;

namespace GossipCluster.Documents;

/// <summary>JSON documents, with their indexes, queries, unique values and offline copies.</summary>
public sealed class DocumentsModule : FeatureModule
{
    /// <inheritdoc/>
    public override IEnumerable<TypeDefinition> Types => [new DocumentType()];

    /// <inheritdoc/>
    public override IEnumerable<(byte Code, ICase<Operation> Form)> Operations =>
    [
        (OnDevices.WireCode, DeviceWire.Form), (SearchBucket.WireCode, SearchBucket.Form), (FindDuplicates.WireCode, FindDuplicates.Form),
        (TakeMoment.WireCode, TakeMoment.Form),
    ];

    /// <inheritdoc/>
    public override IEnumerable<(byte Number, ICase<CallMessage> Form)> Messages =>
    [
        (41, IndexRequest.Form), (42, IndexReply.Form), (43, SurveyRequest.Form), (44, SearchRequest.Form), (45, SearchReply.Form),
        (60, ScanRequest.Form), (61, ScanReply.Form),
    ];

    /// <inheritdoc/>
    public override Form<KeyNumbering> NumberingForm => Numbering.Form;

    /// <inheritdoc/>
    public override Action? ReadDerived(byte form, ref WireReader reader, DurableState durable)
    {
        if (form != StoredIndex.Form) return null;

        var part = StoredIndex.Read(ref reader);
        return () => ReplicaIndexes.Load(durable, part);
    }

    /// <inheritdoc/>
    public override IBucketFeature AddParts(ShardContext shard, HostedReplicas replicas, SlicedWork work)
    {
        var indexes = new IndexBuilder(shard, replicas, work);
        var scans = new IndexScans(shard, replicas);
        var scanAnswers = new ScanAnswers(shard, replicas, work);
        shard.Add(indexes);
        shard.Add(new IndexAnswers(shard, replicas, indexes));
        shard.Add(scans);
        shard.Add(new Surveys(scans));
        shard.Add(new SearchAnswers(shard, replicas, indexes, work));
        shard.Add(scanAnswers);
        shard.Add(new Searches(shard));
        return new IndexedBuckets(shard, indexes, scanAnswers);
    }

    /// <inheritdoc/>
    public override FeatureSurvey NewSurvey() => new DocumentSurvey();
}
