using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>All writes of a batch have been added to <see cref="OutgoingCopies"/>.</summary>
internal sealed record CopiesGathered : ShardEffect;

/// <summary>Sends the writes of a batch that has just become durable to each peer in one message.</summary>
/// <remarks>Of several writes to one key, only the newest is sent with its past. That past includes the others.</remarks>
internal sealed class OutgoingCopies(ShardContext shard) : ShardPart
{
    private static readonly CopiesGathered Gathered = new();

    private readonly List<Copy> _waiting = [];
    private readonly List<Copy> _group = [];
    private readonly Dictionary<Key, WritesToKey> _keys = [];
    private readonly List<Record> _records = [];
    private long _groupBytes;

    /// <summary>Adds a write. The writes of a batch come in their order, before anything else changes the replica.</summary>
    public void Add(HostedReplica hosted, NodeName peer, ulong op, Delta delta)
    {
        if (_waiting.Count == 0) shard.Enqueue(hosted.Address, Gathered);
        _waiting.Add(new Copy(hosted, peer, op, delta));
    }

    public override void AddRoutes(Routes routes) => routes.On<CopiesGathered>((_, _) => SendAll());

    private void SendAll()
    {
        while (_waiting is [var first, ..])
        {
            // The only primary of a partition keeps no log, so the past of a write cannot bring the others.
            var joins = first.Hosted.Protocol.Watermarks.OtherPrimaries.Count > 0;
            var bytesMax = joins ? shard.Options.Replication.PartBytesMax : 0;
            var kept = 0;
            for (var i = 0; i < _waiting.Count; i++)
            {
                if (_waiting[i].Hosted == first.Hosted && _waiting[i].Peer == first.Peer) AddToGroup(_waiting[i], bytesMax);
                else _waiting[kept++] = _waiting[i];
            }

            CollectionsMarshal.SetCount(_waiting, kept);
            SendGroup();
        }
    }

    private void AddToGroup(Copy copy, int bytesMax)
    {
        var bytes = copy.Delta.Bytes.Length;
        if (_group.Count > 0 && _groupBytes + bytes > bytesMax) SendGroup();
        _group.Add(copy);
        _groupBytes += bytes;
        ref var writes = ref CollectionsMarshal.GetValueRefOrAddDefault(_keys, copy.Delta.Key, out var isRepeated);
        writes = new WritesToKey(copy.Delta, isRepeated ? writes.Count + 1 : 0, isRepeated ? writes.Bytes + writes.Newest.Bytes.Length : 0);
    }

    private void SendGroup()
    {
        var (first, limit) = (_group[0], shard.Options.Replication.PastMax);
        foreach (var (key, (newest, count, bytes)) in _keys)
        {
            var start = _records.Count;
            if (first.Hosted.Protocol.TryPast(first.Peer, key, newest, new(limit.Count + count, limit.Bytes + bytes), _records))
                _records.Add(newest.ToRecord());
            else SendWithoutPast(key, start);
        }

        if (_group.Count > 0) Send(_group, start: 0, isWhole: true);
        _group.Clear();
        _keys.Clear();
        _groupBytes = 0;
    }

    /// <summary>The writes to a key whose past may be incomplete leave the group, so that the answer counts for the others.</summary>
    private void SendWithoutPast(Key key, int start)
    {
        var ofKey = _group.FindAll(copy => copy.Delta.Key == key);
        _group.RemoveAll(copy => copy.Delta.Key == key);

        // The search for the past has explained only the names in the newest write, and in those that the log still has.
        ofKey[0].Hosted.Replica.Compactions.AddUsedBy(ofKey.SkipLast(1).Select(copy => copy.Delta), _records);
        _records.AddRange(ofKey.Select(copy => copy.Delta.ToRecord()));
        Send(ofKey, start, isWhole: false);
    }

    /// <summary>Sends the records from <paramref name="start"/> on, and removes them.</summary>
    private void Send(List<Copy> copies, int start, bool isWhole)
    {
        var (first, records) = (copies[0], CollectionsMarshal.AsSpan(_records)[start..].ToArray());
        CollectionsMarshal.SetCount(_records, start);
        shard.Effects.Send(first.Peer, first.Hosted.Address, copies.Count == 1
            ? new PeerMessage.Replicate(first.Op, records, isWhole)
            : new PeerMessage.ReplicateAll(copies.ConvertAll(copy => copy.Op), records, isWhole));
    }

    private readonly record struct Copy(HostedReplica Hosted, NodeName Peer, ulong Op, Delta Delta);

    /// <summary>The newest write to a key in the group, and the number and size of those before it.</summary>
    private readonly record struct WritesToKey(Delta Newest, int Count, int Bytes);
}
