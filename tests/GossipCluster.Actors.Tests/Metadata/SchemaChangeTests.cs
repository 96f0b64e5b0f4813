using Akka.TestKit.Xunit;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Actors.Tests.Metadata;

/// <summary>A change of the schema while the node replaces its actors, as it does when Akka.Cluster has split.</summary>
public sealed class SchemaChangeTests() : TestKit("akka { loglevel = ERROR, log-dead-letters = off }")
{
    private static readonly BucketType Carts = new("carts", DataType.Set, 3, BucketProperties.Standard);

    private readonly ClusterDirectory _directory = new(NodeName.Of("n1"), 64);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_change_that_an_actor_has_not_answered_goes_to_the_next_one(bool replacesSystem)
    {
        var first = CreateTestProbe();
        var next = CreateTestProbe();
        _directory.Attach(first);
        var put = _directory.PutTypeAsync(Carts, TestContext.Current.CancellationToken).AsTask();
        await first.ExpectMsgAsync<MetadataProtocol.PutType>();

        if (replacesSystem) _directory.Detach();
        _directory.Attach(next);

        Assert.Equal(Carts, (await next.ExpectMsgAsync<MetadataProtocol.PutType>()).Change.Type);
        next.Reply(new ChangeReply.Done(3));
        Assert.Equal(new SchemaReply(null, 3), await put);
    }

    [Fact]
    public async Task A_change_of_indexes_that_has_lost_against_another_change_is_made_again()
    {
        _directory.Attach(TestActor);
        var change = new TypeChange(Carts) { AddedIndexes = ["$key"], IsOnlyOfIndexes = true };
        var put = _directory.ChangeTypeAsync(change, TestContext.Current.CancellationToken).AsTask();
        await ExpectMsgAsync<MetadataProtocol.PutType>();

        LastSender.Tell(new ChangeReply.Refused(new MetadataError.Schema("Lost.")) { WasOvertaken = true }, TestActor);

        await ExpectMsgAsync<MetadataProtocol.PutType>();
        LastSender.Tell(new ChangeReply.Done(3), TestActor);
        Assert.Null((await put).Refusal);
    }

    [Fact]
    public async Task A_change_with_an_unknown_result_is_no_final_refusal()
    {
        _directory.Attach(TestActor);
        var put = _directory.PutTypeAsync(Carts, TestContext.Current.CancellationToken).AsTask();
        await ExpectMsgAsync<MetadataProtocol.PutType>();

        LastSender.Tell(new ChangeReply.Undecided("The disk is full."), TestActor);

        Assert.Equal(new SchemaReply("The disk is full.", 0) { IsTemporary = true, MayStillHappen = true }, await put);
    }
}
