using System.Collections.Immutable;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Akka.TestKit;
using Akka.TestKit.Xunit;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Actors.Tests.Metadata;

public sealed class MetadataActorTests : TestKit
{
    // The facts of the node, the origin, the cluster and the first member.
    private const int EntriesOfNewCluster = 4;

    private static readonly NodeName N1 = NodeName.Of("n1");
    private static readonly NodeName N2 = NodeName.Of("n2");
    private static readonly NodeName N3 = NodeName.Of("n3");
    private static readonly ClusterIdentity Cluster = new("gossip", 64);
    private static readonly ClusterIdentity OtherCluster = new("gossip", 128);
    private static readonly MetadataOptions Options = new() { ExchangeDelay = TimeSpan.FromMilliseconds(50), ContactInterval = TimeSpan.FromMilliseconds(20), SeedTimeout = TimeSpan.FromSeconds(2) };

    private readonly TestProbe _storage;
    private readonly TestProbe _links;
    private readonly ClusterDirectory _directory = new(N1, 64);

    public MetadataActorTests()
        : base("akka { loglevel = ERROR, log-dead-letters = off }")
    {
        _storage = CreateTestProbe();
        _storage.IgnoreMessages(message => message is StorageProtocol.PutFact { Name: NodeStart.NewFact });
        _links = CreateTestProbe();
    }

    [Fact(DisplayName = "A node without seeds forms a cluster, and has a ring as soon as the ring is on disk")]
    public async Task A_lone_node_forms_a_ring()
    {
        Start();

        Assert.False(_directory.View.IsRingKnown);
        await SaveAllAsync(EntriesOfNewCluster);

        await AwaitConditionAsync(() => Task.FromResult(_directory.View.IsRingKnown));
        Assert.Equal([N1], _directory.View.Ring.Members.Select(member => member.Name));
        Assert.Empty(_directory.WaitingFor);
    }

    [Fact]
    public async Task Entries_that_are_saved_together_give_one_view()
    {
        var metadata = (IInternalActorRef)await StartInRingAsync();
        var table = RingOf(N2, N3);
        metadata.Tell(new MetadataProtocol.Learned([table.Find(MetadataName.Ring(N2))!, table.Find(MetadataName.Ring(N3))!]));
        var subscriber = CreateTestProbe();
        metadata.Tell(new MembershipProtocol.Subscribe(subscriber));
        await subscriber.ExpectMsgAsync<ViewChanged>();

        metadata.Suspend();
        await SaveAllAsync(2);
        metadata.Resume();

        Assert.Equal(3, (await subscriber.ExpectMsgAsync<ViewChanged>()).View.Ring.Members.Length);
    }

    [Fact]
    public async Task A_change_is_sent_only_when_it_is_on_disk()
    {
        var metadata = await StartInRingAsync();
        await ReachAsync(metadata, N2);
        var type = new BucketType("carts", DataType.Set, 3, BucketProperties.Standard);

        var task = _directory.PutTypeAsync(type, TestContext.Current.CancellationToken).AsTask();
        var put = await _storage.ExpectMsgAsync<StorageProtocol.PutFact>();

        Assert.False(task.IsCompleted);
        Assert.Null(_directory.Find("carts"));
        await NoEntriesAsync();

        metadata.Tell(new StorageProtocol.FactPut(put.Name), _storage);
        var update = Assert.Single((await EntriesAsync()).Known);
        Assert.Equal(MetadataName.Type("carts"), update.Name);
        Assert.Equal(type, _directory.Find("carts"));
        Send(metadata, N2, new MetadataMessage.Has([update.Version]));
        Assert.Null((await task).Refusal);
    }

    [Fact]
    public async Task The_reply_to_a_schema_change_counts_the_nodes_where_it_is_in_force()
    {
        var metadata = await StartInRingAsync();
        await ReachAsync(metadata, N2);
        await ReachAsync(metadata, N3);

        var both = _directory.PutTypeAsync(Carts(), TestContext.Current.CancellationToken).AsTask();
        await SaveAllAsync(1);
        var update = Assert.Single((await EntriesAsync()).Known);
        Send(metadata, N3, new MetadataMessage.Has([update.Version]));
        Send(metadata, N3, new MetadataMessage.Has([update.Version]));
        Assert.False(both.IsCompleted);
        Send(metadata, N2, new MetadataMessage.Has([update.Version]));
        Assert.Equal(new SchemaReply(null, 3), await both);

        // The same change again changes nothing here. A node that missed the first update receives it now.
        var again = _directory.PutTypeAsync(Carts(), TestContext.Current.CancellationToken).AsTask();
        Assert.Equal(update, Assert.Single((await EntriesAsync()).Known));
        Send(metadata, N2, new MetadataMessage.Has([update.Version]));
        metadata.Tell(new LinkProtocol.ReachabilityChanged(N3, IsReachable: false));
        Assert.Equal(new SchemaReply(null, 2), await again);
    }

    [Fact]
    public async Task A_removed_node_is_waited_for_but_not_counted()
    {
        var metadata = await StartInRingAsync();
        Assert.True(RingOf(N1, N2).TryRemove(N2, N1, out var gone, out _));
        metadata.Tell(new MetadataProtocol.Learned([gone!]));
        await SaveAllAsync(1);
        await ReachAsync(metadata, N2);

        var put = _directory.PutTypeAsync(Carts(), TestContext.Current.CancellationToken).AsTask();
        await SaveAllAsync(1);
        var update = Assert.Single((await EntriesAsync()).Known);
        Assert.False(put.IsCompleted);
        Send(metadata, N2, new MetadataMessage.Has([update.Version]));

        Assert.Equal(new SchemaReply(null, 1), await put);
    }

    [Fact]
    public async Task A_node_that_does_not_confirm_in_time_is_not_counted()
    {
        var metadata = await StartInRingAsync(options: Options with { SpreadWait = TimeSpan.FromMilliseconds(100) });
        await ReachAsync(metadata, N2);

        var put = _directory.PutBucketAsync("sets", "b", BucketProperties.Standard, TestContext.Current.CancellationToken).AsTask();
        await SaveAllAsync(1);

        Assert.Equal(new SchemaReply(null, 1), await put);
    }

    [Theory]
    [InlineData("n2", "Node 'n2' changed the type 'carts' at the same time, and its change wins: data type Map, n_val 2. Check its properties and try again.")]
    [InlineData("a0", null)]
    public async Task If_two_nodes_create_a_type_at_the_same_time_one_is_refused(string other, string? refusal)
    {
        var metadata = await StartInRingAsync();
        await ReachAsync(metadata, NodeName.Of(other));
        var put = _directory.PutTypeAsync(Carts(), TestContext.Current.CancellationToken).AsTask();
        await SaveAllAsync(1);
        var update = Assert.Single((await EntriesAsync()).Known);

        // The other node created its type before this one arrived. With equal epochs the greater author wins, on every node.
        var theirs = MetadataEntry.Of(update.Name, update.Epoch, NodeName.Of(other), SchemaValue.Of(new BucketType("carts", DataType.Map, 2, BucketProperties.Standard)));
        Send(metadata, NodeName.Of(other), new MetadataMessage.Entries([theirs]));
        if (refusal is null)
        {
            Assert.Equal(update, Assert.Single((await EntriesAsync()).Known));
            Send(metadata, NodeName.Of(other), new MetadataMessage.Has([update.Version]));
        }
        else
        {
            await SaveAllAsync(1);
        }

        Assert.Equal(new SchemaReply(refusal, refusal is null ? 2 : 0), await put);
        Assert.Equal(refusal is null ? DataType.Set : DataType.Map, _directory.Find("carts")!.DataType);
    }

    [Fact]
    public async Task An_update_is_confirmed_to_its_author_when_it_is_on_disk()
    {
        var metadata = await StartInRingAsync();
        await ReachAsync(metadata, N2);
        var update = MetadataEntry.Of(MetadataName.Type("carts"), 1, N2, SchemaValue.Of(Carts()));

        Send(metadata, N2, new MetadataMessage.Entries([update]));
        var put = await _storage.ExpectMsgAsync<StorageProtocol.PutFact>();
        await NoEntriesAsync();
        metadata.Tell(new StorageProtocol.FactPut(put.Name), _storage);

        Assert.Equal(update.Version, Assert.Single((await HasAsync()).Known));
        Send(metadata, N2, new MetadataMessage.Entries([update]));
        Assert.Equal(update.Version, Assert.Single((await HasAsync()).Known));
    }

    [Fact]
    public async Task A_restart_continues_from_disk()
    {
        var disk = new MemoryDisk();
        var first = await StartInRingAsync(disk);
        var put = _directory.PutBucketAsync("sets", "b", new BucketProperties(new() { W = Core.Shards.Coordination.QuorumValue.All }), TestContext.Current.CancellationToken).AsTask();
        await SaveAllAsync(1, disk);
        Assert.Null((await put).Refusal);
        await WatchAsync(first);
        Sys.Stop(first);
        await ExpectTerminatedAsync(first);

        var after = new ClusterDirectory(N1, 64);
        Start(facts: disk.Facts, directory: after);

        await AwaitConditionAsync(() => Task.FromResult(after.View.IsRingKnown));
        Assert.Equal("all", after.PropertiesOf(after.Find("sets")!, "b").Quorums.W.ToString());
        Assert.Equal("quorum", after.PropertiesOf(after.Find("sets")!, "c").Quorums.W.ToString());
    }

    [Slow]
    [Fact(DisplayName = "A first seed waits for the others, and forms the cluster when they are silent")]
    public async Task A_first_seed_waits()
    {
        Start(seeds: [Address(1), Address(2)]);

        await _storage.ExpectNoMsgAsync(TimeSpan.FromMilliseconds(100));
        await AwaitAssertAsync(
            () => Assert.Equal("Asking the other seeds for a cluster before forming one.", _directory.WaitingFor),
            interval: TimeSpan.FromMilliseconds(10));

        await SaveAllAsync(EntriesOfNewCluster);
        await AwaitConditionAsync(() => Task.FromResult(_directory.View.IsRingKnown));
    }

    [Fact]
    public async Task A_later_seed_never_forms_a_cluster()
    {
        var metadata = Start(seeds: [Address(2), Address(1)]);

        await _storage.ExpectNoMsgAsync(TimeSpan.FromMilliseconds(500));
        Assert.StartsWith("Waiting for a seed", _directory.WaitingFor);

        // It learns of a ring, and enters it when a member returns its entry.
        metadata.Tell(Contact(N2, new MetadataMessage.Entries([.. RingOf(N2).Entries])), _links);
        await SaveAllAsync(3);
        await AwaitAssertAsync(() => Assert.StartsWith("Waiting for a member", _directory.WaitingFor, StringComparison.Ordinal));
        Assert.False(_storage.HasMessages);
        Assert.Empty(_directory.View.Peers);
        Assert.False(_directory.View.HasRing);

        metadata.Tell(Contact(N2, new MetadataMessage.Entries([RingOf(N1).Find(MetadataName.Ring(N1))!])), _links);
        await SaveAllAsync(1);
        await AwaitConditionAsync(() => Task.FromResult(_directory.View.IsRingKnown));
        Assert.Equal([N1, N2], _directory.View.Ring.Members.Select(member => member.Name));
    }

    [Fact]
    public async Task A_new_node_under_a_removed_name_does_not_serve_as_a_removed_node_while_it_waits_for_a_member()
    {
        var metadata = Start(seeds: [Address(2), Address(1)]);
        var table = RingOf(N2, N1);
        Assert.True(table.TryRemove(N1, N2, out var gone, out _));

        metadata.Tell(Contact(N2, new MetadataMessage.Entries([.. table.Merge(gone!).Entries])), _links);
        await SaveAllAsync(4);

        await AwaitAssertAsync(() => Assert.StartsWith("Waiting for a member", _directory.WaitingFor, StringComparison.Ordinal));
        Assert.False(_directory.View.HasLeft);
    }

    [Fact]
    public async Task A_removed_node_stays_out_of_the_ring()
    {
        var table = RingOf(N1, N2);
        Assert.True(table.TryRemove(N1, N2, out var gone, out _));
        var metadata = Start(seeds: [Address(2)], facts: table.Entries.ToImmutableDictionary(FactOf, BytesOf));
        await SaveAllAsync(2);

        metadata.Tell(Contact(N2, new MetadataMessage.Entries([gone!])), _links);
        await SaveAllAsync(1);

        await AwaitConditionAsync(() => Task.FromResult(_directory.WaitingFor.StartsWith("'n1' was removed from the ring", StringComparison.Ordinal)));
        Assert.False(_directory.View.IsRingKnown);

        metadata.Tell(new MetadataProtocol.ReturnMember(N1), TestActor);
        await SaveAllAsync(1);
        await ExpectMsgAsync<ChangeReply.Done>();
        Assert.True(_directory.View.IsRingKnown);
    }

    [Fact]
    public async Task A_process_of_0_4_is_too_old_also_after_it_has_left_the_ring()
    {
        var metadata = await StartInRingAsync();
        var capabilities = new Capabilities(Bits: 0x1FFF_FFFF);
        var facts = PeerFactsValue.Of(new PeerFacts(1, Address(2), "http://n2", "0.4.0") { Start = 7, Capabilities = capabilities });
        var member = RingOf(N2).Find(MetadataName.Ring(N2))!;
        metadata.Tell(new MetadataProtocol.Learned([member, MetadataEntry.Of(MetadataName.Node(N2), 1, N2, facts)]));
        await SaveAllAsync(2);
        await AwaitConditionAsync(() => Task.FromResult(_directory.View.HasReported(N2)));
        Assert.True(_directory.Table.TryRemove(N2, N2, out var gone, out _));

        metadata.Tell(new MetadataProtocol.Learned([gone!]));
        await SaveAllAsync(1);

        await AwaitConditionAsync(() => Task.FromResult(_directory.View.Departed.Contains(N2)));
        Assert.True(_directory.View.IsTooOld(N2, start: 7));
        Assert.False(_directory.View.IsTooOld(N2, start: 8));
    }

    [Fact]
    public async Task A_node_with_a_full_disk_uses_its_removal_without_storing_it_but_no_other_change()
    {
        var metadata = await StartWithFullDiskAsync();
        Assert.True(_directory.Table.TrySetWeight(N2, 7, N2, out var lighter, out _));
        Assert.True(_directory.Table.TryRemove(N1, N2, out var gone, out _));

        Send(metadata, N2, new MetadataMessage.Entries([lighter!]));
        await _storage.ExpectMsgAsync<StorageProtocol.PutFact>();
        metadata.Tell(new StorageProtocol.DiskState(TakesWrites: false, "It is still full."));
        await ReachAsync(metadata, N3);
        Assert.Equal(RingMember.WeightDefault, _directory.View.Ring.Find(N2)!.Weight);
        Send(metadata, N2, new MetadataMessage.Entries([gone!]));

        await AwaitConditionAsync(() => Task.FromResult(_directory.View.HasLeft));
        Assert.Equal(new RingMember(N2, 7), Assert.Single(_directory.View.Ring.Members));
    }

    [Fact]
    public async Task The_leave_of_a_node_with_a_full_disk_is_done_only_when_a_member_has_stored_it()
    {
        var metadata = await StartWithFullDiskAsync();

        metadata.Tell(new MetadataProtocol.RemoveMember(N1), TestActor);
        await ExpectMsgAsync<ChangeReply.Undecided>();

        await ReachAsync(metadata, N2);
        metadata.Tell(new MetadataProtocol.RemoveMember(N1), TestActor);
        var update = Assert.Single((await EntriesAsync()).Known);
        Send(metadata, N2, new MetadataMessage.Has([update.Version]));
        Assert.Equal(new ChangeReply.Done(1), await ExpectMsgAsync<ChangeReply>());
    }

    [Fact]
    public async Task The_next_actor_writes_the_entries_that_a_full_disk_has_not_taken()
    {
        var first = await StartWithFullDiskAsync();
        first.Tell(new MetadataProtocol.RemoveMember(N1), TestActor);
        await ExpectMsgAsync<ChangeReply.Undecided>();
        var unwritten = await _storage.ExpectMsgAsync<StorageProtocol.PutFact>();
        await WatchAsync(first);
        Sys.Stop(first);
        await ExpectTerminatedAsync(first);

        Start();

        await _storage.FishForMessageAsync<StorageProtocol.PutFact>(put => put.Value.Span.SequenceEqual(unwritten.Value.Span));
    }

    [Fact]
    public async Task An_entry_that_was_decided_on_an_older_table_is_not_stored()
    {
        var metadata = await StartInRingAsync();
        var table = _directory.Table;

        metadata.Tell(new MetadataProtocol.PutIfUnchanged(RemovalVote.Cast(table, N2, N1), table.Digest + 1));
        metadata.Tell(new MetadataProtocol.PutIfUnchanged(RemovalVote.Cast(table, N3, N1), table.Digest));

        Assert.Equal(MetadataName.FactOf(MetadataName.Vote(N3)), (await _storage.ExpectMsgAsync<StorageProtocol.PutFact>()).Name);
    }

    [Fact(DisplayName = "A node whose seed belongs to another cluster gives up with a message")]
    public async Task A_seed_of_another_cluster_ends_the_search()
    {
        var metadata = Start(seeds: [Address(2)]);
        Sys.EventStream.Subscribe(TestActor, typeof(MetadataProtocol.ClusterMismatch));

        metadata.Tell(Contact(N2, new MetadataMessage.Refused("No."), OtherCluster), _links);

        Assert.StartsWith("Node 'n2' has 128 partitions, this node has 64", (await ExpectMsgAsync<MetadataProtocol.ClusterMismatch>()).Sentence);
        Assert.StartsWith("Node 'n2' has 128 partitions", _directory.WaitingFor);
        metadata.Tell(Contact(N2, new MetadataMessage.Entries([.. RingOf(N2).Entries])), _links);
        await _storage.ExpectNoMsgAsync(TimeSpan.FromMilliseconds(100));
    }

    [Fact(DisplayName = "A node of another cluster is refused with a message, and does not stop this one")]
    public async Task Nodes_of_other_clusters_are_refused()
    {
        var metadata = Start(seeds: [Address(2)]);

        metadata.Tell(Contact(N3, new MetadataMessage.Entries([.. RingOf(N3).Entries]), OtherCluster), _links);

        var refused = Assert.IsType<MetadataMessage.Refused>(Read((await _links.FishForMessageAsync<MetadataContact>(_ => true)).Bytes).Message);
        Assert.StartsWith("Node 'n1' has 64 partitions, this node has 128", refused.Sentence);
        metadata.Tell(Contact(N2, new MetadataMessage.Entries([.. RingOf(N2).Entries])), _links);
        await SaveAllAsync(3);
        await AwaitConditionAsync(() => Task.FromResult(_directory.Table.Find(MetadataName.Cluster) is not null));
        Assert.Null(_directory.Table.Find(MetadataName.Ring(N3)));
    }

    [Fact]
    public void A_data_directory_of_another_cluster_is_refused()
    {
        var facts = ImmutableDictionary<string, ReadOnlyMemory<byte>>.Empty.Add(
            MetadataName.FactOf(MetadataName.Cluster), MetadataEntry.Of(MetadataName.Cluster, 1, N1, new ClusterFacts(Cluster, 7).ToValue()).ToFact());

        var node = new LocalNode(N1, Cluster, Address(1), 11, "http://n1", "1.0.0");
        var other = node with { Cluster = new ClusterIdentity("gossip", 32) };

        Assert.Null(MetadataActor.RefusalOf(facts, node));
        Assert.StartsWith("The data directory has 64 partitions", MetadataActor.RefusalOf(facts, other));
        Assert.Null(MetadataActor.RefusalOf(facts, other with { AdoptsPartitions = true }));
        Assert.Null(MetadataActor.RefusalOf(facts.Clear(), node));
    }

    [Fact]
    public async Task Commands_change_the_ring_or_are_refused_with_a_reason()
    {
        var metadata = await StartInRingAsync();
        metadata.Tell(new LinkProtocol.Delivered(N2, MessageKind.Metadata, Contact(N2, new MetadataMessage.Entries([.. RingOf(N2).Entries])).Bytes));
        await SaveAllAsync(2);
        await AwaitConditionAsync(() => Task.FromResult(_directory.View.Ring.Members.Length == 2));

        metadata.Tell(new MetadataProtocol.SetWeight(N2, 7), TestActor);
        await SaveAllAsync(1);
        await ExpectMsgAsync<ChangeReply.Done>();
        Assert.Equal(7, _directory.View.Ring.Find(N2)!.Weight);

        metadata.Tell(new MetadataProtocol.SetWeight(N2, 7), TestActor);
        await ExpectMsgAsync<ChangeReply.Done>();

        metadata.Tell(new MetadataProtocol.RemoveMember(N3), TestActor);
        Assert.Equal("'n3' is not in the ring.", (await ExpectMsgAsync<ChangeReply.Refused>()).Error.Sentence);

        metadata.Tell(new MetadataProtocol.RemoveMember(N2), TestActor);
        await SaveAllAsync(1);
        await ExpectMsgAsync<ChangeReply.Done>();
        Assert.Equal([N1], _directory.View.Ring.Members.Select(member => member.Name));
    }

    [Fact]
    public async Task A_new_bucket_type_shows_in_the_view_of_subscribers()
    {
        var metadata = await StartInRingAsync();
        metadata.Tell(new MembershipProtocol.Subscribe(TestActor));
        Assert.Equal([3], (await ExpectMsgAsync<ViewChanged>()).View.NVals);

        var type = Carts() with { N = 2, Properties = BucketProperties.Standard with { Priority = 5 } };
        var put = _directory.PutTypeAsync(type, TestContext.Current.CancellationToken).AsTask();
        await SaveAllAsync(1);
        Assert.Null((await put).Refusal);

        var view = (await ExpectMsgAsync<ViewChanged>()).View;
        Assert.Equal([2, 3], view.NVals);
        Assert.Equal(5, view.Priorities["carts"]);
    }

    [Fact]
    public async Task Data_type_and_n_val_cannot_change()
    {
        await StartInRingAsync();
        var cancel = TestContext.Current.CancellationToken;

        Assert.Equal("The n_val of 'sets' is 3 and cannot change.", (await _directory.PutTypeAsync(new("sets", DataType.Set, 2, BucketProperties.Standard), cancel)).Refusal);
        Assert.Equal("The data type of 'sets' is Set and cannot change.", (await _directory.PutTypeAsync(new("sets", DataType.Map, 3, BucketProperties.Standard), cancel)).Refusal);
        Assert.Equal(
            "The precision of 'hlls' is 14 and can only be lowered.",
            (await _directory.PutTypeAsync(new("hlls", DataType.Hll, 3, BucketProperties.Standard with { HllPrecision = 16 }), cancel)).Refusal);
        Assert.Equal("There is no bucket type 'none'.", (await _directory.PutBucketAsync("none", "b", null, cancel)).Refusal);
        Assert.Equal(BucketType.BuiltIn, _directory.Types);
    }

    [Fact(DisplayName = "The facts of this incarnation replace those of an earlier one whose disk is lost")]
    public async Task The_present_incarnation_wins()
    {
        var metadata = await StartInRingAsync();

        metadata.Tell(new MetadataProtocol.Learned([FormerFacts()]));
        await SaveAllAsync(1);
        NobodyListensAt(Address(9));
        await SaveAllAsync(1);

        await AwaitConditionAsync(() => Task.FromResult(_directory.Table.Find(MetadataName.Node(N1))!.Epoch == 1040));
        var facts = PeerFactsValue.Read(_directory.Table.Find(MetadataName.Node(N1))!.Value.Span)!;
        Assert.Equal(Address(1), facts.Remote);
        Assert.Equal((long.MaxValue / 4) + 1, facts.Incarnation);
    }

    [Fact]
    public async Task A_node_shows_no_ring_until_it_knows_that_no_other_process_has_its_name()
    {
        var metadata = Start(seeds: [Address(2)]);

        metadata.Tell(Contact(N2, new MetadataMessage.Entries([.. RingOf(N1, N2).Merge(FormerFacts()).Entries])), _links);
        await SaveAllAsync(4);
        await AwaitConditionAsync(() => Task.FromResult(_directory.WaitingFor == "Asking akka.tcp://test@127.0.0.1:9 whether another node named n1 runs there."));
        Assert.False(_directory.View.HasRing);

        NobodyListensAt(Address(9));
        await AwaitConditionAsync(() => Task.FromResult(_directory.View.IsRingKnown));
    }

    [Fact]
    public async Task A_node_that_lost_its_name_shows_no_ring_while_the_other_process_does_not_answer()
    {
        var metadata = await StartInRingAsync(options: Options with { SeedTimeout = TimeSpan.Zero });

        metadata.Tell(new MetadataProtocol.Learned([FormerFacts()]));
        await SaveAllAsync(1);
        await AwaitConditionAsync(() => Task.FromResult(!_directory.View.HasRing));

        // After a restart of the actor, the process still counts as one that lost its name.
        Fail(Address(9), "No response from remote for outbound association. Handshake timed out after [15000 ms].");
        metadata.Tell(new StorageProtocol.FactPut(null!));
        for (var question = 0; question < 5; question++) await _links.FishForMessageAsync<LinkProtocol.Asked>(asked => asked.Address == Address(9));
        Assert.False(_directory.View.HasRing);
        Assert.Equal("Asking akka.tcp://test@127.0.0.1:9 whether another node named n1 runs there. If that machine is gone, restart this node.", _directory.WaitingFor);

        // A refusal by the other ActorSystem is an answer too.
        Sys.EventStream.Publish(new ThisActorSystemQuarantinedEvent(Address(1), Address(9)));
        await AwaitConditionAsync(() => Task.FromResult(_directory.WaitingFor.StartsWith("Another node named n1 runs at akka.tcp://test@127.0.0.1:9.", StringComparison.Ordinal)));
    }

    [Fact(DisplayName = "After a failure the actor continues from the durable state, and keeps its subscribers")]
    public async Task A_failure_loses_nothing()
    {
        var metadata = await StartInRingAsync();
        metadata.Tell(new MembershipProtocol.Subscribe(TestActor));
        await ExpectMsgAsync<ViewChanged>();

        metadata.Tell(new StorageProtocol.FactPut(null!)); // A broken invariant: it throws, and the parent restarts it.
        await SaveAllAsync(1);
        Assert.True((await ExpectMsgAsync<ViewChanged>()).View.IsRingKnown);

        metadata.Tell(new MetadataProtocol.SetWeight(N1, 7), _storage);
        await SaveAllAsync(1);
        await FishForMessageAsync<ViewChanged>(changed => changed.View.Ring.Find(N1)!.Weight == 7);
    }

    [Fact]
    public async Task An_entry_that_nobody_could_ever_change_again_is_ignored()
    {
        var metadata = await StartInRingAsync();
        var left = _directory.Table.Find(MetadataName.Ring(N1))!;

        metadata.Tell(new MetadataProtocol.Learned([MetadataEntry.Of(left.Name, MetadataEntry.EpochMax, N2, left.Value)]));

        metadata.Tell(new MetadataProtocol.SetWeight(N1, 7), TestActor);
        await SaveAllAsync(1);
        await ExpectMsgAsync<ChangeReply.Done>();
    }

    [Fact]
    public async Task Malformed_messages_are_ignored()
    {
        var metadata = await StartInRingAsync();

        foreach (var bytes in new byte[][] { [], [1], [9, 9, 9], [.. Contact(N2, new MetadataMessage.Digest(1, false)).Bytes, 0] })
        {
            metadata.Tell(new MetadataContact(bytes));
            metadata.Tell(new LinkProtocol.Delivered(N2, MessageKind.Metadata, bytes));
        }

        metadata.Tell(new MetadataProtocol.SetWeight(N1, 100), TestActor);
        await ExpectMsgAsync<ChangeReply.Done>();
    }

    private static string FactOf(MetadataEntry entry) => MetadataName.FactOf(entry.Name);

    private static ReadOnlyMemory<byte> BytesOf(MetadataEntry entry) => entry.ToFact();

    private static MetadataEntry FormerFacts() =>
        MetadataEntry.Of(MetadataName.Node(N1), 40, N1, PeerFactsValue.Of(new PeerFacts(long.MaxValue / 4, Address(9), "http://old", "0")));

    private void NobodyListensAt(Address address) => Fail(address, $"{new SocketException((int)SocketError.ConnectionRefused).Message} {address}");

    [Slow]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_running_member_that_is_too_old_ends_only_a_node_that_has_reached_no_other(bool hasReachedOther)
    {
        var metadata = await StartInRingAsync();
        var facts = PeerFactsValue.Of(new PeerFacts(1, Address(2), "http://n2", "0.1.0"));
        var member = RingOf(N2).Find(MetadataName.Ring(N2))!;
        metadata.Tell(new MetadataProtocol.Learned([member, MetadataEntry.Of(MetadataName.Node(N2), 1, N2, facts)]));
        await SaveAllAsync(2);
        await ReachAsync(metadata, hasReachedOther ? N3 : N2);
        var events = CreateTestProbe();
        Sys.EventStream.Subscribe(events, typeof(MetadataProtocol.ClusterMismatch));
        Sys.EventStream.Subscribe(events, typeof(Error));

        await AwaitConditionAsync(HearOldMemberAsync, TimeSpan.FromMinutes(1));

        var reaction = await events.ExpectMsgAsync<object>();
        Assert.IsType(hasReachedOther ? typeof(Error) : typeof(MetadataProtocol.ClusterMismatch), reaction);
        Assert.Contains("upgrade all nodes to 0.6 first", reaction.ToString(), StringComparison.Ordinal);

        Task<bool> HearOldMemberAsync()
        {
            metadata.Tell(new LinkProtocol.OldMember(N2));
            return Task.FromResult(events.HasMessages);
        }
    }

    [Fact]
    public async Task Every_answer_has_the_origin_so_that_a_node_that_is_too_old_learns_nothing()
    {
        var metadata = await StartInRingAsync();
        var question = new MetadataEnvelope(N2, Cluster, KnowsCluster: false, default, new MetadataMessage.Digest(0, WantsAnswer: true));

        metadata.Tell(new MetadataContact(question.ToBytes()), TestActor);

        Assert.NotNull(Read((await ExpectMsgAsync<MetadataContact>()).Bytes).Origin);
    }

    [Fact]
    public async Task A_question_does_not_count_as_an_answer_because_its_sender_may_hear_nothing()
    {
        var metadata = await StartInRingAsync();

        metadata.Tell(Contact(N2, new MetadataMessage.Digest(0, WantsAnswer: true)), SenderAt(Address(2)));
        metadata.Tell(Contact(N3, new MetadataMessage.Digest(0, WantsAnswer: false)), SenderAt(Address(3)));

        var first = await _links.FishForMessageAsync<LinkProtocol.Answered>(_ => true);
        Assert.Equal(Address(3), first.Address);
    }

    private EmptyLocalActorRef SenderAt(Address address) =>
        new(((ExtendedActorSystem)Sys).Provider, new RootActorPath(address) / "user", Sys.EventStream);

    private void Fail(Address address, string cause) =>
        Sys.EventStream.Publish(new AssociationErrorEvent(new InvalidOperationException("Invalid address.", new InvalidOperationException(cause)), Address(1), address, false, LogLevel.WarningLevel));

    private static BucketType Carts() => new("carts", DataType.Set, 3, BucketProperties.Standard);

    private static void Send(IActorRef metadata, NodeName from, MetadataMessage message) =>
        metadata.Tell(new LinkProtocol.Delivered(from, MessageKind.Metadata, Contact(from, message).Bytes));

    private static Address Address(int port) => new("akka.tcp", "test", "127.0.0.1", port);

    private static MetadataEnvelope Read(ReadOnlyMemory<byte> bytes) =>
        MetadataEnvelope.TryRead(bytes.Span, out var envelope, out var error) ? envelope : throw new InvalidOperationException(error.ToString());

    private static MetadataContact Contact(NodeName from, MetadataMessage message, ClusterIdentity? cluster = null) =>
        new(new MetadataEnvelope(from, cluster ?? Cluster, KnowsCluster: true, default, message).ToBytes());

    private static MetadataTable RingOf(params NodeName[] nodes)
    {
        var table = MetadataTable.Empty.Merge(MetadataEntry.Of(MetadataName.Cluster, 1, nodes[0], new ClusterFacts(Cluster, 7).ToValue()));
        foreach (var node in nodes)
        {
            Assert.True(table.TryAdd(new RingMember(node), mayReturn: false, node, out var entry, out _));
            table = table.Merge(entry!);
        }

        return table;
    }

    private IActorRef Start(
        ImmutableArray<Address>? seeds = null, ImmutableDictionary<string, ReadOnlyMemory<byte>>? facts = null, ClusterDirectory? directory = null, MetadataOptions? options = null) =>
        Sys.ActorOf(MetadataActor.CreateProps(
            new LocalNode(N1, Cluster, Address(1), 11, "http://n1", "1.0.0") { Seeds = seeds ?? [] },
            options ?? Options,
            _storage,
            _links,
            facts ?? ImmutableDictionary<string, ReadOnlyMemory<byte>>.Empty,
            directory ?? _directory,
            replicator: null,
            TimeProvider.System,
            ActorRefs.Nobody));

    private async Task<IActorRef> StartInRingAsync(MemoryDisk? disk = null, MetadataOptions? options = null)
    {
        var metadata = Start(options: options);
        await SaveAllAsync(EntriesOfNewCluster, disk);
        await AwaitConditionAsync(() => Task.FromResult(_directory.View.IsRingKnown));
        return metadata;
    }

    /// <summary>Starts in a ring with n2. The storage confirms nothing after that.</summary>
    private async Task<IActorRef> StartWithFullDiskAsync()
    {
        var metadata = await StartInRingAsync(options: Options with { SpreadWait = TimeSpan.FromMinutes(1) });
        metadata.Tell(new MetadataProtocol.Learned([RingOf(N2).Find(MetadataName.Ring(N2))!]));
        await SaveAllAsync(1);
        await AwaitConditionAsync(() => Task.FromResult(_directory.View.Ring.Contains(N2)));
        metadata.Tell(new StorageProtocol.DiskState(TakesWrites: false, "It is full."));
        return metadata;
    }

    /// <summary>Confirms this many writes.</summary>
    private async Task SaveAllAsync(int count, MemoryDisk? disk = null)
    {
        for (; count > 0; count--)
        {
            var put = await _storage.ExpectMsgAsync<StorageProtocol.PutFact>();
            disk?.Put(put.Name, put.Value);
            _storage.Reply(new StorageProtocol.FactPut(put.Name));
        }
    }

    private async Task ReachAsync(IActorRef metadata, NodeName node)
    {
        metadata.Tell(new LinkProtocol.ReachabilityChanged(node, IsReachable: true));
        await _links.FishForMessageAsync<LinkProtocol.Send>(send => send.To == node);
    }

    private async Task NoEntriesAsync()
    {
        await Task.Yield();
        while (_links.HasMessages) Assert.IsNotType<MetadataMessage.Entries>(Read((await _links.ReceiveOneAsync(TimeSpan.Zero) as LinkProtocol.Send)!.Body).Message);
    }

    private async Task<MetadataMessage.Entries> EntriesAsync() =>
        (MetadataMessage.Entries)Read((await _links.FishForMessageAsync<LinkProtocol.Send>(send => Read(send.Body).Message is MetadataMessage.Entries)).Body).Message;

    private async Task<MetadataMessage.Has> HasAsync() =>
        (MetadataMessage.Has)Read((await _links.FishForMessageAsync<LinkProtocol.Send>(send => Read(send.Body).Message is MetadataMessage.Has)).Body).Message;
}
