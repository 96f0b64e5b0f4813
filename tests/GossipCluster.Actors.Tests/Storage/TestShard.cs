using System.Collections.Immutable;
using System.Threading.Channels;
using Akka.Actor;
using GossipCluster.Actors.Storage;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using Record = GossipCluster.Core.Data.Items.Record;

namespace GossipCluster.Actors.Tests.Storage;

/// <summary>Behaves like a shard: sends batches, commits them once they are durable, and sends snapshots on request.</summary>
internal sealed class TestShard
{
    private readonly TestStorage _storage;
    private readonly ChannelReader<object> _received;
    private readonly Queue<ImmutableArray<StagedBatch>> _sent = new();
    private readonly Dictionary<(ReplicaAddress, long), IReadOnlyList<Record>> _chunks = [];

    public TestShard(TestStorage storage, StorageProtocol.Recovered? recovered = null)
    {
        _storage = storage;
        Actor = storage.NewReceiver(out _received);
        Replicas = recovered?.Replicas.ToDictionary() ?? [];
        LastPosition = recovered?.Position ?? 0;
    }

    public IActorRef Actor { get; }

    public Dictionary<ReplicaAddress, Replica> Replicas { get; }

    /// <summary>The position of each append, in the order of the answers.</summary>
    public List<long> Positions { get; } = [];

    public long LastPosition { get; private set; }

    public int NotDurableCount { get; private set; }

    public int SnapshotCount { get; private set; }

    public int SnapshotsDropped { get; private set; }

    public bool HasUnanswered => _sent.Count > 0;

    /// <summary>If false, the shard ignores requests for snapshots.</summary>
    public bool MakesSnapshots { get; set; } = true;

    /// <summary>Gets or makes a replica. The first record of a new one holds its replica id, and is durable before anything else is staged.</summary>
    public async Task<Replica> Open(ReplicaAddress address)
    {
        if (Replicas.TryGetValue(address, out var replica)) return replica;
        replica = new Replica(new ReplicaId(NodeName.Of("nobody"), 1));
        replica.OwnRecords.StageIdentity(new ReplicaId(NodeName.Of("a"), (ulong)address.Partition + 100));
        Replicas[address] = replica;
        await Flush();
        return replica;
    }

    public void Write(ReplicaAddress address, DataType type, string key, Operation operation)
    {
        var replica = Replicas[address];
        var result = replica.Stage(type, Key.Of("t", "b", key), operation, new WriteContext(DateTimeOffset.UnixEpoch, replica.Clock));
        Assert.True(result.Error is null, result.Error?.Sentence);
    }

    public async Task Increment(ReplicaAddress address, string key, long by = 1)
    {
        await Open(address);
        Write(address, DataType.Counter, key, new Operation.Increment(by));
    }

    /// <summary>Sends what is staged, one append for all replicas.</summary>
    public void Send()
    {
        var batches = ImmutableArray.CreateBuilder<StagedBatch>();
        foreach (var (address, replica) in Replicas)
        {
            if (replica.GatheredCount > 0) batches.Add(new StagedBatch(address, replica.Seal()));
        }

        if (batches.Count == 0) return;
        _sent.Enqueue(batches.ToImmutable());
        _storage.Actor.Tell(new StorageProtocol.Append(batches.ToImmutable(), NotDurableCount), Actor);
    }

    /// <summary>Sends what is staged, and waits until everything sent is durable.</summary>
    public async Task Flush()
    {
        Send();
        while (_sent.Count > 0) await ReceiveNext();
    }

    /// <summary>Processes messages until a condition is met.</summary>
    public async Task ReceiveUntil(Func<bool> condition)
    {
        while (!condition()) await ReceiveNext();
    }

    /// <summary>Processes messages until a condition is met that no message announces.</summary>
    public async Task WaitUntil(Func<bool> condition)
    {
        var deadline = DateTime.UtcNow + TestStorage.Patience;
        while (!condition())
        {
            Assert.True(DateTime.UtcNow < deadline, "The condition was not met in time.");
            while (_received.TryRead(out var message)) Receive(message);
            await Task.Delay(10, TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Processes messages until one of this type arrives.</summary>
    public async Task<T> Expect<T>()
    {
        while (true)
        {
            var message = await TestStorage.Next<object>(_received);
            if (message is T wanted) return wanted;
            Receive(message);
        }
    }

    public async Task ReceiveNext() => Receive(await TestStorage.Next<object>(_received));

    private void Receive(object message)
    {
        switch (message)
        {
            case StorageProtocol.Durable durable:
                var expected = _sent.Dequeue();
                Assert.Equal(expected, durable.Batches);
                Assert.True(durable.Position >= LastPosition);
                LastPosition = durable.Position;
                Positions.Add(durable.Position);
                foreach (var staged in durable.Batches) Replicas[staged.Replica].Commit(staged.Batch);
                break;
            case StorageProtocol.NotDurable notDurable:
                Assert.Equal(_sent.Peek(), notDurable.Batches);
                _sent.Clear();
                NotDurableCount++;
                foreach (var replica in Replicas.Values) replica.Abort();
                break;
            case StorageProtocol.SnapshotWanted wanted when MakesSnapshots:
                _chunks[(wanted.Replica, wanted.Set)] = [.. Replicas[wanted.Replica].Snapshot(wanted.ChunkBytesMax)];
                SnapshotPosition[(wanted.Replica, wanted.Set)] = LastPosition;
                SendChunk(wanted.Replica, wanted.Set, 0);
                break;
            case StorageProtocol.SnapshotChunkSaved saved:
                if (saved.Index + 1 < _chunks[(saved.Replica, saved.Set)].Count) SendChunk(saved.Replica, saved.Set, saved.Index + 1);
                else SnapshotCount++;
                break;
            case StorageProtocol.SnapshotDropped:
                SnapshotsDropped++;
                break;
            default:
                break;
        }
    }

    public Dictionary<(ReplicaAddress, long), long> SnapshotPosition { get; } = [];

    /// <summary>Decides before each chunk whether to send it.</summary>
    public Func<int, int, bool> SendsChunk { get; set; } = (_, _) => true;

    // One record for each chunk, which makes the chunks as small as possible.
    private void SendChunk(ReplicaAddress replica, long set, int index)
    {
        var records = _chunks[(replica, set)];
        if (!SendsChunk(index, records.Count)) return;
        _storage.Actor.Tell(
            new StorageProtocol.SnapshotChunk(replica, set, index, [records[index]], SnapshotPosition[(replica, set)], index == records.Count - 1), Actor);
    }

    /// <summary>After a crash, the storage has all durable appends, and possibly the first of the others, without a gap.</summary>
    public void AssertFirstPart(IReadOnlyDictionary<ReplicaAddress, Replica> recovered)
    {
        while (!Replicas.All(entry => recovered.TryGetValue(entry.Key, out var found) ? found.Clock.Equals(entry.Value.Clock) && found.Self == entry.Value.Self : IsUntouched(entry.Value)))
        {
            Assert.True(_sent.TryDequeue(out var next), "The storage read back a state that never existed.");
            foreach (var staged in next) Replicas[staged.Replica].Commit(staged.Batch);
        }

        foreach (var (address, replica) in Replicas.ToList())
        {
            if (IsUntouched(replica)) Replicas.Remove(address);
            else replica.Abort();
        }

        foreach (var (address, replica) in Replicas) AssertSame(replica, recovered[address], withCounter: false);
    }

    private static bool IsUntouched(Replica replica) => replica.Self.Node == NodeName.Of("nobody");

    /// <summary>Compares clocks, keys and values.</summary>
    public void AssertSame(IReadOnlyDictionary<ReplicaAddress, Replica> recovered)
    {
        Assert.Equal(Replicas.Keys.Order(ByText), recovered.Keys.Order(ByText));
        foreach (var (address, replica) in Replicas) AssertSame(replica, recovered[address]);
    }

    public static void AssertSame(Replica expected, Replica actual, bool withCounter = true)
    {
        Assert.False(actual.HasPending);
        Assert.Equal(expected.Clock, actual.Clock);
        Assert.Equal(expected.Self, actual.Self);
        if (withCounter) Assert.Equal(expected.Pending.Own.Next, actual.Pending.Own.Next);
        Assert.Equal(expected.KeyCount, actual.KeyCount);
        foreach (var key in expected.Keys) Assert.Equal(Show(expected.Read(key)), Show(actual.Read(key)));
        Assert.Equal(expected.HashTree.Root, actual.HashTree.Root);
    }

    private static readonly Comparer<ReplicaAddress> ByText = Comparer<ReplicaAddress>.Create((a, b) => string.CompareOrdinal(a.ToString(), b.ToString()));

    private static string Show(DataValue? value) => System.Text.Json.JsonSerializer.Serialize<object?>(value);
}
