using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Node.Http.Devices;
using GossipCluster.Node.Http.Overview;
using GossipCluster.Node.Network;
using GossipCluster.Node.Redis;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node;

/// <summary>Measures what the clients of this node and the metadata use of their limits.</summary>
internal sealed class NodeCapacities(
    NodeSettings settings, ClusterDirectory directory, NodeStore store, AddressConnections connections, ClientLimits clients,
    SyncEndpoints syncs, AccessTokens tokens, TimeProvider clock, PopWaiters? pops = null, Channels? channels = null) : INodeCapacities
{
    private readonly HttpOptions _http = settings.Http;
    private readonly int _factsBytesMax = settings.Storage.FactsBytesMax;

    public IEnumerable<CapacityUse> Measure() => OfClients().Concat(OfMetadata());

    private IEnumerable<CapacityUse> OfClients()
    {
        yield return new(Capacity.Connections, connections.ByAddress.Values.Sum(), Math.Min(connections.CountMax, OpenFiles.ClientsMax));
        foreach (var (address, count) in connections.ByAddress)
            yield return new(Capacity.AddressConnections, count, _http.ConnectionsPerAddressMax, Part: address.ToString());
        foreach (var (client, count) in clients.CountOpen())
            yield return new(Capacity.ClientRequests, count, _http.RequestsPerClientMax, Part: client);

        yield return new(Capacity.Watchers, store.Watchers.Count, store.Watchers.Max);
        yield return new(Capacity.WaitingDevices, syncs.Waiting.Count, syncs.Waiting.Max);
        yield return new(Capacity.AwaitedKeys, pops?.CountKeys() ?? 0, RedisLimits.AwaitedKeysMax);
        yield return new(Capacity.Patterns, channels?.CountOf(TopicKind.Pattern) ?? 0, RedisLimits.PatternsMax);
    }

    private CapacityUse[] OfMetadata()
    {
        var table = directory.Table;
        var storedBytes = table.Entries.Sum(entry => (long)MetadataName.FactOf(entry.Name).Length + entry.WrittenLength);
        var now = clock.GetUtcNow();
        var validTokens = tokens.All.Count(one => !one.Token.IsRevoked && one.Token.Expires > now);
        return
        [
            new(Capacity.MetadataEntries, table.Count, MetadataTable.EntriesMax),
            new(Capacity.MetadataBytes, storedBytes, _factsBytesMax),
            new(Capacity.Tokens, validTokens, AccessToken.CountMax),
            new(Capacity.Members, directory.View.Ring.Members.Length, Ring.MembersMax),
        ];
    }
}
