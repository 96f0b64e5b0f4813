using System.IO.Hashing;
using System.Text;
using Akka.Actor;
using Akka.DistributedData;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>The second route for metadata: puts durable entries into Akka.DistributedData, and sends changes from there to the metadata actor.</summary>
/// <remarks>
/// It never reads from the replicator, which answers "not found" for seconds after a node joins and loses its data with the process. Entries are spread over 16 keys, so
/// that a change sends a sixteenth of the table, not all of it. Their names have the id of the cluster, because the nodes of two clusters
/// that must not merge can be in one Akka.Cluster.
/// </remarks>
internal sealed class ReplicatorBridgeActor : ReceiveActor
{
    private const int GroupCount = 16;

    private readonly MetadataTable[] _published = new MetadataTable[GroupCount];
    private readonly IActorRef _replicator;
    private MetadataGroupKey[] _keys = [];
    private ulong? _clusterId;

    public ReplicatorBridgeActor(IActorRef replicator)
    {
        _replicator = replicator;

        Receive<Publish>(PublishEntries);
        Receive<Changed>(Learn);
        Receive<IUpdateResponse>(_ => { });
    }

    public static Props CreateProps(IActorRef replicator) => Props.Create(() => new ReplicatorBridgeActor(replicator));

    private static int GroupOf(MetadataEntry entry) => (int)(XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(entry.Name)) % GroupCount);

    private void PublishEntries(Publish publish)
    {
        if (publish.Table.Find(MetadataName.Cluster) is not { } entry || ClusterFacts.FromValue(entry.Value.Span) is not { } facts) return;
        var isOtherCluster = facts.Id != _clusterId;
        if (isOtherCluster) UseKeysOf(facts);
        PublishEntries(isOtherCluster ? publish.Table.Entries : publish.Entries);
    }

    private void UseKeysOf(ClusterFacts cluster)
    {
        foreach (var key in _keys) _replicator.Tell(Dsl.Unsubscribe(key, Self));
        var prefix = $"gossip-metadata/{cluster.Identity.Name}/{cluster.Identity.PartitionCount}/{cluster.Id:x16}";
        _clusterId = cluster.Id;
        _keys = [.. Enumerable.Range(0, GroupCount).Select(group => new MetadataGroupKey($"{prefix}/{group}"))];
        Array.Fill(_published, MetadataTable.Empty);
        foreach (var key in _keys) _replicator.Tell(Dsl.Subscribe(key, Self));
    }

    private void PublishEntries(IEnumerable<MetadataEntry> entries)
    {
        foreach (var group in entries.GroupBy(GroupOf))
        {
            var table = group.Aggregate(_published[group.Key], (known, entry) => known.Merge(entry));
            if (ReferenceEquals(table, _published[group.Key])) continue;
            _published[group.Key] = table;
            _replicator.Tell(Dsl.Update(_keys[group.Key], MetadataGroup.Empty, WriteLocal.Instance, known => known.Merge(table)));
        }
    }

    private void Learn(Changed changed)
    {
        var table = changed.Get((MetadataGroupKey)changed.Key).Table;
        var update = table.Entries.Where(entry => entry.Beats(_published[GroupOf(entry)].Find(entry.Name))).ToList();
        if (update.Count > 0) Context.Parent.Tell(new MetadataProtocol.Learned([.. update]));
    }

    /// <summary>From the metadata actor: these entries of its table have become durable. No reply.</summary>
    public sealed record Publish(MetadataTable Table, IReadOnlyList<MetadataEntry> Entries) : INoSerializationVerificationNeeded;
}
