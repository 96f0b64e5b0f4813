using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Shards.Hosting;

/// <summary>An inventory stands for the answers of replicas that hold nothing (see <c>Inquiries</c>).</summary>
public sealed class InventoryTests
{
    [Theory]
    [InlineData(false, "plain")]
    [InlineData(true, "")]
    public void New_primaries_fetch_from_the_members_whose_inventory_lists_the_partition(bool isBroken, string found)
    {
        var mutant = isBroken ? Mutant.FallbacksUnlisted : Mutant.None;
        var s = new Story(change: plan => Story.SixMembers(plan) with { Mutant = mutant, Deciding = null });
        s.Run(s.A, "SET plain", Deciding.Never);
        s.World.Net.Hold(message => message.Content is PeerMessage.Offer or Core.Paxos.VotersRequest);

        s.Prefer([s.Member(3), s.Member(4), s.Member(5)], s.World.Nodes);
        s.Wait(.5);

        Assert.True(s.Member(3).Protocols[0].Role.IsUpToDate);
        Assert.Equal(found.Length == 0, s.Member(3).ClockOf(0).IsEmpty);
        Assert.Equal(found, s.Run(s.Member(3), "GET", Deciding.Never).Text);
    }

    [Fact]
    public void A_lost_inventory_is_requested_again_and_nothing_is_concluded_before()
    {
        var s = new Story(change: plan => Story.SixMembers(plan) with { Deciding = null });
        s.Run(s.A, "SET plain", Deciding.Never);
        var isLosing = true;
        s.World.Net.Hold(message => message.Content is PeerMessage.SyncRequest || (isLosing && message.Content is InventoryReply));
        var role = s.Member(3).Protocols[0].Role;

        s.Prefer([s.A, s.B, s.Member(3)], s.World.Nodes);
        s.Wait(2);
        Assert.False(role.HasSyncedInRing(s.Member(5).Name));

        isLosing = false;
        s.Wait(2);
        Assert.True(role.HasSyncedInRing(s.Member(5).Name));
    }

    [Fact]
    public void A_listing_asks_a_member_whose_inventory_is_lost()
    {
        var s = new Story(change: plan => Story.SixMembers(plan) with { Deciding = null });
        s.Run(s.A, "SET plain", Deciding.Never);
        s.World.Net.Hold(message => message.Content is PeerMessage or InventoryReply);
        s.Prefer([s.Member(3), s.Member(4), s.Member(5)], s.World.Nodes);

        var listing = s.Member(3).Ask((shard, request) => shard.Parts.Listing.Begin(request, 3, "redis", "0", partition: null));
        s.World.AdvanceUntil(() => listing.IsAnswered);

        Assert.Equal(["key"], listing.Parts.SelectMany(part => part!));
    }

    [Fact]
    public void A_primary_takes_a_census_after_a_change_of_the_ring_only_when_it_compacts_ids()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "SET mine");
        var questions = 0;
        s.World.Net.Hold(message =>
        {
            if (message.From == s.A.Name && message.Content is InventoryRequest or BallotsRequest) questions++;
            return false;
        });

        s.Remove(s.Member(5));
        s.Wait(3);
        Assert.Equal(0, questions);

        s.Restart(s.A);
        Assert.NotEmpty(s.A.ReplicaOf(0).Compactions.RetiredIds);
        s.Remove(s.Member(4));
        Assert.True(s.World.AdvanceUntil(() => s.A.ReplicaOf(0).Compactions.RetiredIds.Count == 0, TimeSpan.FromMinutes(5)));
    }
}
