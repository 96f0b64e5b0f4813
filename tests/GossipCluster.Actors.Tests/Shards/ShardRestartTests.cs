using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.TestKit.Xunit;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Shards;
using GossipCluster.Actors.Storage;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Tests.Shards;

public sealed class ShardRestartTests : TestKit
{
    private static readonly ReplicaId Id = new(NodeName.Of("n1"), 1);
    private static readonly ReplicaAddress Address = new(3, 0);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Slow]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restart_ends_open_requests_and_takes_a_new_replica_id_if_writes_leave_early(bool sendsEarly)
    {
        var options = new ShardOptions { SendEarly = sendsEarly };
        var shard = Sys.ActorOf(ShardActor.CreateProps(Id.Node, 0, 1, options, storage: TestActor, links: ActorRefs.Nobody));
        var facts = ImmutableDictionary<string, ReadOnlyMemory<byte>>.Empty;
        var replicas = ImmutableDictionary<ReplicaAddress, Replica>.Empty;
        var open = new ShardRequest<string>((_, _) => { });
        shard.Tell(new ShardProtocol.Adopt(replicas, facts, 0));
        shard.Tell(open);

        shard.Tell(new ShardCommand(_ => throw new InvalidOperationException("A fault of the test.")));
        await FishForMessageAsync(message => message is StorageProtocol.RecoverShard, Patience);
        shard.Tell(new ShardProtocol.Adopt(replicas.Add(Address, new Replica(Id)), facts, 0));
        shard.Tell(new ShardProtocol.Assume(Id));
        var keepsId = new ShardRequest<bool?>((parts, reply) => reply.Send(parts.Replicas[Address].Protocol.Ids.HasIdentity));
        shard.Tell(keepsId);

        Assert.Null(await open.Task.WaitAsync(Patience, TestContext.Current.CancellationToken));
        Assert.Equal(!sendsEarly, await keepsId.Task.WaitAsync(Patience, TestContext.Current.CancellationToken));
    }

    /// <summary>A node that is nearly full has no room to read its data beside the old copy.</summary>
    [Fact]
    public async Task A_shard_that_restarts_frees_its_keys_before_it_reads_them_again()
    {
        var shard = Sys.ActorOf(ShardActor.CreateProps(Id.Node, 0, 1, new ShardOptions(), storage: TestActor, links: ActorRefs.Nobody));
        var keys = AdoptReplica(shard);

        shard.Tell(new ShardCommand(_ => throw new InvalidOperationException("A fault of the test.")));
        await FishForMessageAsync(message => message is StorageProtocol.RecoverShard, Patience);

        await AwaitConditionAsync(() => Task.FromResult(IsCollected(keys)), Patience, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_shard_that_reads_its_keys_again_does_not_keep_all_that_its_peers_send()
    {
        var shard = Sys.ActorOf(ShardActor.CreateProps(Id.Node, 0, 1, new ShardOptions(), storage: TestActor, links: ActorRefs.Nobody));
        AdoptReplica(shard);
        shard.Tell(new ShardCommand(_ => throw new InvalidOperationException("A fault of the test.")));
        await FishForMessageAsync(message => message is StorageProtocol.RecoverShard, Patience);

        var messages = Enumerable.Range(0, 100).Select(_ => SendMessage(shard, bytes: 60_000)).ToList();

        await AwaitConditionAsync(() => Task.FromResult(IsCollected(messages[50])), Patience, TestContext.Current.CancellationToken);
        Assert.True(messages[0].IsAlive);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference SendMessage(IActorRef shard, int bytes)
    {
        var body = new byte[bytes];
        var envelope = new LinkProtocol.Envelope(MessageKind.Replica, Address, body);
        shard.Tell(new LinkProtocol.Arrived(NodeName.Of("n2"), [envelope], ClockAhead: TimeSpan.Zero, new PooledBytes()));
        return new WeakReference(body);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference AdoptReplica(IActorRef shard)
    {
        var replica = new Replica(Id);
        var replicas = ImmutableDictionary<ReplicaAddress, Replica>.Empty.Add(Address, replica);
        shard.Tell(new ShardProtocol.Adopt(replicas, ImmutableDictionary<string, ReadOnlyMemory<byte>>.Empty, 0));
        return new WeakReference(replica.Durable.Keys);
    }

    private static bool IsCollected(WeakReference target)
    {
        GC.Collect();
        return !target.IsAlive;
    }
}
