using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Actors.Tests.Metadata;

public sealed class NodeStartTests
{
    private static readonly NodeName N1 = NodeName.Of("n1");
    private static readonly NodeName N2 = NodeName.Of("n2");
    private static readonly MetadataOptions Options = new();
    private static readonly TimeSpan Start = TimeSpan.Zero;
    private readonly StagedTable _table = new(MetadataTable.Empty);

    [Fact]
    public void A_node_without_seeds_forms_a_cluster()
    {
        var start = NodeOf(seeds: []);

        Run(start, Start);

        Assert.True(start.HasName);
        Assert.Equal(7UL, ClusterFacts.FromValue(_table.Durable.Find(MetadataName.Cluster)!.Value.Span)!.Id);
        Assert.Equal(RingStanding.Member, _table.Durable.StandingOf(N1));
        Assert.Empty(Run(start, Start));
    }

    [Fact]
    public void A_member_that_reaches_nobody_keeps_asking_although_a_seed_has_had_the_same_metadata()
    {
        LearnCluster();
        LearnMember("n1", Address(1));
        var start = NodeOf(seeds: [Address(2)], isNew: false);
        Run(start, Start);

        start.SeedAnswered(Address(2), knowsCluster: true, isLevel: true);

        Assert.Contains(new StartEffect.Ask(Address(2)), start.Next(_table, isAlone: true, Options.ContactInterval));
        Assert.Empty(start.Next(_table, isAlone: false, Options.ContactInterval));
    }

    [Fact]
    public void The_first_seed_forms_a_cluster_when_the_others_know_none_or_are_silent()
    {
        var start = NodeOf(seeds: [Address(1), Address(2)]);
        Assert.Equal([new StartEffect.Ask(Address(2)), new StartEffect.TryAgain(Options.ContactInterval)], Run(start, Start));
        Assert.Equal("Asking the other seeds for a cluster before forming one.", start.WaitingFor);

        Assert.False(start.SeedAnswered(Address(2), knowsCluster: true, isLevel: false));
        Assert.True(start.SeedAnswered(Address(2), knowsCluster: false, isLevel: false));
        Assert.Contains(new StartEffect.ShowRing(), Run(start, Start));

        var other = new StagedTable(MetadataTable.Empty);
        Assert.DoesNotContain(new StartEffect.ShowRing(), NodeOf(seeds: [Address(1), Address(2)]).Next(other, isAlone: true, Options.SeedTimeout - TimeSpan.FromTicks(1)));
        Assert.Contains(new StartEffect.ShowRing(), NodeOf(seeds: [Address(1), Address(2)]).Next(other, isAlone: true, Options.SeedTimeout));
    }

    [Fact]
    public void The_first_seed_forms_no_cluster_until_enough_seeds_know_none()
    {
        var start = NodeOf(seeds: [Address(1), Address(2), Address(2), Address(3)], seedsToForm: 3);
        var late = TimeSpan.FromDays(1);

        // Neither a seed that is listed twice nor a node that is no seed makes up for the third seed.
        start.SeedAnswered(Address(2), knowsCluster: false, isLevel: false);
        start.SeedAnswered(Address(4), knowsCluster: false, isLevel: false);
        Assert.Single(Run(start, late).OfType<StartEffect.Log>());
        Assert.Empty(Run(start, late).OfType<StartEffect.Log>());
        Assert.Contains(new StartEffect.Ask(Address(3)), Run(start, late));
        Assert.Null(_table.Durable.Find(MetadataName.Cluster));
        Assert.Equal(
            $"A new cluster needs 3 seeds to answer that they are in no cluster (seeds-to-form). No answer yet from: {Address(3)}.",
            start.WaitingFor);

        Assert.True(start.SeedAnswered(Address(3), knowsCluster: false, isLevel: false));
        Run(start, late);
        Assert.Equal(RingStanding.Member, _table.Durable.StandingOf(N1));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void The_first_seed_waits_for_the_cluster_that_one_seed_knows(int seedsToForm)
    {
        var start = NodeOf(seeds: [Address(1), Address(2), Address(3)], seedsToForm: seedsToForm);
        start.SeedAnswered(Address(2), knowsCluster: false, isLevel: false);
        start.SeedAnswered(Address(2), knowsCluster: true, isLevel: false);

        Run(start, Options.SeedTimeout);
        Assert.Null(_table.Durable.Find(MetadataName.Cluster));

        LearnCluster();
        Join(start, Options.SeedTimeout);
        Assert.Equal(RingStanding.Member, _table.Durable.StandingOf(N1));
    }

    [Fact]
    public void A_later_seed_enters_the_ring_that_it_learns_of()
    {
        var start = NodeOf(seeds: [Address(2), Address(1)]);
        Assert.DoesNotContain(new StartEffect.ShowRing(), Run(start, TimeSpan.FromHours(1)));

        LearnCluster();
        Join(start, TimeSpan.FromHours(1));

        Assert.Equal(RingStanding.Member, _table.Durable.StandingOf(N1));
    }

    [Fact]
    public void A_new_node_that_reaches_no_member_stays_outside_the_ring_also_after_a_restart()
    {
        LearnCluster();
        Run(NodeOf(seeds: [Address(2)], isNew: true), Start);
        var restarted = NodeOf(seeds: [Address(2)], isNew: true);

        Run(restarted, Start);
        Run(restarted, TimeSpan.FromHours(1));

        Assert.Equal(RingStanding.Unknown, _table.Durable.StandingOf(N1));
        Assert.StartsWith("Waiting for a member to store this node in the ring.", restarted.WaitingFor, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_node_offers_its_entry_and_its_address_as_soon_as_the_address_is_on_disk()
    {
        LearnCluster();
        var start = NodeOf(seeds: [], isNew: true);
        var facts = Assert.Single(start.Next(_table, isAlone: true, Start).OfType<StartEffect.Stage>()).Entry;
        _table.Stage(facts);
        Assert.Empty(start.Next(_table, isAlone: true, Start));

        _table.Confirm(MetadataName.FactOf(facts.Name), out _);
        Assert.True(start.Saved(facts));
        var effects = Run(start, Start);

        var offer = Assert.IsType<StartEffect.Offer>(effects[0]);
        Assert.Equal(Address(2), offer.Member);
        Assert.Equal([MetadataName.Node(N1), MetadataName.Ring(N1)], offer.Entries.Known.Select(entry => entry.Name));
        Assert.Equal([new StartEffect.Ask(Address(2)), new StartEffect.TryAgain(Options.ContactInterval)], effects.Skip(1));
    }

    [Fact]
    public void A_new_node_offers_its_entry_to_members_that_have_answered_and_to_the_others_in_turn()
    {
        LearnCluster();
        LearnMember("n3", Address(3));
        LearnMember("n4", Address(4));
        var start = NodeOf(seeds: [Address(2), Address(5)]);
        start.SeedAnswered(Address(2), knowsCluster: true, isLevel: false);
        start.SeedAnswered(Address(5), knowsCluster: true, isLevel: false);
        Run(start, Start);

        // The second seed is no member. If it stored the entry, two new nodes could accept each other.
        Assert.Equal([Address(2), Address(4)], Receivers());
        Assert.Equal([Address(2), Address(3)], Receivers());

        IEnumerable<Address> Receivers() => Run(start, Start).OfType<StartEffect.Offer>().Select(offer => offer.Member);
    }

    [Theory]
    [InlineData("n1", RingStanding.Member)]
    [InlineData("n2", RingStanding.Unknown)]
    public void Only_the_founder_of_a_cluster_enters_a_ring_without_members(string founder, RingStanding expected)
    {
        var facts = new ClusterFacts(new ClusterIdentity("gossip", 64), 5);
        Save(MetadataEntry.Of(MetadataName.Cluster, 1, NodeName.Of(founder), facts.ToValue()));

        Join(NodeOf(seeds: [Address(2)]), Start);

        Assert.Equal(expected, _table.Durable.StandingOf(N1));
    }

    [Theory]
    [InlineData(true, RingStanding.Member)]
    [InlineData(false, RingStanding.Left)]
    public void Under_a_removed_name_only_a_node_with_an_empty_disk_enters_the_ring(bool isNew, RingStanding expected)
    {
        LearnCluster();
        Assert.True(_table.Staged.TryAdd(new RingMember(N1, Weight: 7, Zone: "old"), mayReturn: false, N1, out var former, out _));
        Save(former!);
        Remove();

        Join(NodeOf(seeds: [Address(2)], isNew: isNew), Start);

        Assert.Equal(expected, _table.Durable.StandingOf(N1));
        Assert.Equal(isNew ? new RingMember(N1) : null, _table.Durable.Ring(64).Find(N1));
    }

    [Fact]
    public void A_new_node_that_is_removed_after_it_has_entered_stays_out()
    {
        LearnCluster();
        var start = NodeOf(seeds: [Address(2)], isNew: true);
        Join(start, Start);
        Assert.Contains(new StartEffect.NoteEntered(), Run(start, Start));

        Remove();
        Run(start, Start);

        Assert.Equal(RingStanding.Left, _table.Durable.StandingOf(N1));
    }

    [Fact]
    public void A_new_process_takes_the_name_of_one_that_does_not_answer()
    {
        var start = NodeOf(seeds: [Address(2), Address(1)]);
        LearnCluster();
        LearnHolder(Address(9));

        Assert.Equal([new StartEffect.Ask(Address(9)), new StartEffect.TryAgain(Options.ContactInterval)], Run(start, Start));
        Assert.False(start.HasName);

        Run(start, Options.SeedTimeout);
        Assert.True(start.HasName);
        Assert.Equal(Address(1), PeerFactsValue.Read(_table.Durable.Find(MetadataName.Node(N1))!.Value.Span)!.Remote);
    }

    [Fact]
    public void A_process_that_lost_its_name_takes_it_back_only_if_nothing_listens_at_the_other_address()
    {
        var start = NodeOf(seeds: []);
        Run(start, Start);
        LearnHolder(Address(9));

        Assert.Contains(new StartEffect.ShowRing(), Run(start, Start));
        Run(start, TimeSpan.FromHours(1));
        Assert.False(start.HasName);

        Assert.False(start.HolderIsGone(Address(8)));
        Assert.True(start.HolderIsGone(Address(9)));
        Run(start, TimeSpan.FromHours(1));
        Assert.True(start.HasName);
    }

    [Fact]
    public void A_process_whose_name_is_in_use_does_not_start()
    {
        var start = NodeOf(seeds: [Address(2), Address(1)]);
        LearnCluster();
        LearnHolder(Address(9));
        Run(start, Start);

        Assert.True(start.HolderAnswered(Address(9)));
        var refused = Assert.IsType<StartEffect.Refuse>(Assert.Single(Run(start, Start)));

        Assert.StartsWith("Another node named n1 runs at akka.tcp://test@127.0.0.1:9.", refused.Sentence);
        Assert.True(start.IsRefused);
        Assert.Empty(Run(start, TimeSpan.FromHours(1)));
    }

    [Fact]
    public void A_node_of_a_second_region_waits_until_the_first_one_has_a_name()
    {
        LearnCluster();
        var start = NodeOf(seeds: [Address(2)], "us");

        Assert.Contains(new StartEffect.Ask(Address(2)), Run(start, Start));
        Assert.StartsWith("The members of the cluster have no region yet.", start.WaitingFor, StringComparison.Ordinal);
        Assert.Equal(RingStanding.Unknown, _table.Durable.StandingOf(N1));

        Save(MetadataEntry.Of(MetadataName.FirstRegion, 1, N2, "eu"u8.ToArray()));
        Join(start, Start);
        Assert.Equal(["eu", "us"], _table.Durable.Ring(64).Regions);
    }

    [Fact]
    public void A_node_without_a_region_does_not_join_a_ring_with_regions()
    {
        LearnCluster("eu");

        var refused = Assert.IsType<StartEffect.Refuse>(Assert.Single(Run(NodeOf(seeds: [Address(2)]), Start)));

        Assert.Equal("The cluster has regions (eu). Start this node with --region.", refused.Sentence);
        Assert.Equal(RingStanding.Unknown, _table.Durable.StandingOf(N1));
    }

    [Fact]
    public void The_first_member_that_restarts_with_a_region_names_it_for_all_and_another_name_is_refused()
    {
        LearnCluster();
        Join(NodeOf(seeds: [Address(2)]), Start);
        var start = NodeOf(seeds: [], "eu");

        Assert.Contains(new StartEffect.Ask(Address(2)), Run(start, Start));
        start.SeedAnswered(Address(2), knowsCluster: true, isLevel: true);
        Run(start, Start);

        Assert.Equal("eu", _table.Durable.DefaultHome());
        Assert.Equal(["eu", "eu"], _table.Durable.Ring(64).Members.Select(member => member.Region));
        var refused = Assert.IsType<StartEffect.Refuse>(Assert.Single(Run(NodeOf(seeds: [Address(2)], "us"), Start)));
        Assert.StartsWith("'n1' is in the region eu, not in us.", refused.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_missed_the_name_of_the_first_region_does_not_rename_it()
    {
        LearnCluster();
        Join(NodeOf(seeds: [Address(2)]), Start);
        var missed = MetadataEntry.Of(MetadataName.FirstRegion, 1, NodeName.Of("n0"), "eu"u8.ToArray());
        var start = NodeOf(seeds: [Address(2)], "us");

        Run(start, Start);
        start.SeedAnswered(Address(2), knowsCluster: true, isLevel: false);
        Run(start, TimeSpan.FromHours(1));
        Save(missed);

        Assert.Equal(["eu"], _table.Durable.Ring(64).Regions);
        Assert.True(start.Saved(missed));
        Assert.IsType<StartEffect.Refuse>(Assert.Single(Run(start, TimeSpan.FromHours(1))));
    }

    [Fact]
    public void A_node_that_forms_a_cluster_makes_its_region_the_home_but_names_no_other_member()
    {
        Run(NodeOf(seeds: [Address(1)], "us"), Start);

        Assert.Equal("us", _table.Durable.DefaultHome());
        Assert.Null(_table.Durable.Find(MetadataName.FirstRegion));
    }

    [Fact]
    public void A_new_node_waits_until_no_member_is_too_old()
    {
        LearnCluster("eu");
        var facts = new PeerFacts(1, Address(2), "http://n2", "0") { Capabilities = new Capabilities(Bits: 0x1FFF_FFFF) };
        Save(MetadataEntry.Of(MetadataName.Node(N2), 2, N2, PeerFactsValue.Of(facts)));
        var start = NodeOf(seeds: [Address(2)], "us");

        Join(start, Start);
        Assert.Equal(RingStanding.Unknown, _table.Durable.StandingOf(N1));
        Assert.StartsWith("These members have version 0.5 or older: n2.", start.WaitingFor, StringComparison.Ordinal);

        Save(MetadataEntry.Of(MetadataName.Node(N2), 3, N2, PeerFactsValue.Of(facts with { Capabilities = Capabilities.All })));
        Join(start, Start);
        Assert.Equal(["eu", "us"], _table.Durable.Ring(64).Regions);
    }

    private static Address Address(int port) => new("akka.tcp", "test", "127.0.0.1", port);

    private static NodeStart NodeOf(ImmutableArray<Address> seeds, string region = "", bool isNew = false, int seedsToForm = 1)
    {
        var identity = new ClusterIdentity("gossip", 64);
        var node = new LocalNode(N1, identity, Address(1), 11, "http://n1", "1.0.0")
        {
            Seeds = seeds,
            SeedsToForm = seedsToForm,
            Region = region,
        };
        var cluster = new OwnCluster(node, new ClusterDirectory(N1, identity.PartitionCount));
        return new NodeStart(node, cluster, Options, new ClusterOrigin(7, 0), hadName: false, isNew);
    }

    /// <summary>Takes the next steps, and writes to disk at once.</summary>
    private IReadOnlyList<StartEffect> Run(NodeStart start, TimeSpan now)
    {
        var effects = start.Next(_table, isAlone: false, now);
        foreach (var effect in effects.OfType<StartEffect.Stage>()) Save(effect.Entry);
        return effects;
    }

    /// <summary>Takes steps until the node offers its entry, which a member stores and returns.</summary>
    private void Join(NodeStart start, TimeSpan now)
    {
        Run(start, now);
        foreach (var entry in Run(start, now).OfType<StartEffect.Offer>().SelectMany(offer => offer.Entries.Known)) Save(entry);
    }

    private void Save(MetadataEntry entry)
    {
        if (!_table.Stage(entry)) return;
        _table.Confirm(MetadataName.FactOf(entry.Name), out _);
    }

    private void LearnCluster(string region = "")
    {
        Save(MetadataEntry.Of(MetadataName.Cluster, 1, N2, new ClusterFacts(new ClusterIdentity("gossip", 64), 5).ToValue()));
        LearnMember("n2", Address(2), region);
    }

    private void LearnMember(string name, Address address, string region = "")
    {
        var node = NodeName.Of(name);
        var facts = new PeerFacts(1, address, $"http://{name}", "0") { Capabilities = Capabilities.All };
        Save(MetadataEntry.Of(MetadataName.Node(node), 1, node, PeerFactsValue.Of(facts)));
        Assert.True(_table.Staged.TryAdd(new RingMember(node, Region: region), mayReturn: false, node, out var entry, out _));
        Save(entry!);
    }

    private void Remove()
    {
        Assert.True(_table.Staged.TryRemove(N1, N2, out var entry, out _));
        Save(entry!);
    }

    private void LearnHolder(Address address) =>
        Save(MetadataEntry.Of(MetadataName.Node(N1), 40, N1, PeerFactsValue.Of(new PeerFacts(long.MaxValue / 4, address, "http://old", "0"))));
}
