using Akka.Actor;
using GossipCluster.Actors.Metadata;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Tests.Metadata;

public sealed class PendingChangesTests
{
    private static readonly NodeName N1 = NodeName.Of("n1");
    private static readonly NodeName N2 = NodeName.Of("n2");
    private static readonly NodeName N3 = NodeName.Of("n3");
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(2);
    private readonly PendingChanges _changes = new(N1, Wait);

    [Fact]
    public void A_change_of_the_ring_is_answered_when_it_is_on_this_disk()
    {
        var entry = Entry(MetadataName.Ring(N2), N1);
        _changes.Add(entry, ActorRefs.Nobody);

        Assert.Equal([new ChangeReply.Done(1)], Replies(_changes.Saved(entry, [N2, N3], TimeSpan.Zero)));
        Assert.Null(_changes.NextDeadline);
    }

    [Fact]
    public void A_change_of_the_schema_waits_for_the_reachable_nodes()
    {
        var entry = Entry(MetadataName.Type("carts"), N1);
        _changes.Add(entry, ActorRefs.Nobody);
        Assert.Empty(_changes.Confirmed(N2, [entry.Version]));

        Assert.Empty(_changes.Saved(entry, [N2, N3], TimeSpan.Zero));
        Assert.Empty(_changes.Confirmed(N2, [entry.Version]));
        Assert.Empty(_changes.Confirmed(N2, [entry.Version]));

        Assert.Equal([new ChangeReply.Done(2)], Replies(_changes.Lost(N3)));
    }

    [Fact]
    public void A_node_that_does_not_confirm_in_time_is_not_counted()
    {
        var entry = Entry(MetadataName.Bucket("sets", "b"), N1);
        _changes.Add(entry, ActorRefs.Nobody);
        _changes.Saved(entry, [N2, N3], TimeSpan.FromSeconds(1));
        _changes.Confirmed(N3, [entry.Version]);

        Assert.Equal(TimeSpan.FromSeconds(3), _changes.NextDeadline);
        Assert.Empty(_changes.Expire(TimeSpan.FromSeconds(2.9)));
        Assert.Equal([new ChangeReply.Done(2)], Replies(_changes.Expire(TimeSpan.FromSeconds(3))));
    }

    [Fact]
    public void A_change_that_another_node_overtakes_is_refused()
    {
        var entry = Entry(MetadataName.Type("carts"), N1);
        _changes.Add(entry, ActorRefs.Nobody);
        _changes.Saved(entry, [N2], TimeSpan.Zero);

        Assert.IsType<ChangeReply.Refused>(Assert.Single(Replies(_changes.Saved(Entry(entry.Name, N2), [N2], TimeSpan.Zero))));
    }

    [Fact]
    public void A_change_that_needs_all_members_names_the_one_that_is_unreachable()
    {
        var entry = Entry(MetadataName.Type("users"), N1);
        _changes.Add(entry, ActorRefs.Nobody, required: [N2, N3]);
        _changes.Saved(entry, [N2], TimeSpan.Zero);

        var reply = Assert.Single(Replies(_changes.Confirmed(N2, [entry.Version])));

        Assert.EndsWith("has not reached n3.", Assert.IsType<ChangeReply.Undecided>(reply).Sentence, StringComparison.Ordinal);
    }

    private static MetadataEntry Entry(string name, NodeName author) => MetadataEntry.Of(name, 1, author, new[] { (byte)author.Text[1] });

    private static IEnumerable<ChangeReply> Replies(IReadOnlyList<PendingChanges.Answer> answers) => answers.Select(answer => answer.Reply);
}
