using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Tests.Paxos;

/// <summary>A, B and C vote, and A sees one ring after the other.</summary>
public sealed class PastPrimariesTests
{
    private static readonly NodeName Self = NodeName.Of("A");
    private static readonly VoterGroup First = GroupOf(1, "ABC");

    [Theory]
    [InlineData("ABC ABD", "")]
    [InlineData("ABD DBA", "")]
    [InlineData("ABD ABC", "ABD")]
    [InlineData("ABD ADE ABD ABC", "ABD ADE")]
    public void A_voter_keeps_the_primaries_of_each_ring_that_it_leaves(string rings, string past) =>
        Assert.Equal(past, PastOf(After(First, rings)));

    [Fact]
    public void The_successor_forgets_what_its_handover_has_included() =>
        Assert.Equal(string.Empty, PastOf(After(First, "ABD ADE").Join(GroupOf(2, "ADE"))));

    [Fact]
    public void Only_the_first_successor_keeps_a_ring_that_has_ended_after_the_promise()
    {
        var promised = After(First with { Promise = new Term(1, new ReplicaId(Self, 1)) }, "ABD ADE ABD");

        Assert.Equal("ADE", PastOf(promised.Join(GroupOf(2, "ABD"))));
        Assert.Equal("ADE", PastOf(GroupOf(2, "ABD").Join(promised)));
        Assert.Equal(string.Empty, PastOf(promised.Join(GroupOf(3, "ABD"))));
    }

    [Fact]
    public void A_join_takes_the_past_of_another_node_but_not_its_present_ring()
    {
        var other = After(GroupOf(2, "ABC"), "ABD ADE");

        var joined = First.Join(other);

        Assert.Equal("ABD", PastOf(joined));
        Assert.Empty(joined.SeenPrimaries);
        Assert.Same(joined, joined.Join(other));
    }

    private static VoterGroup After(VoterGroup group, string rings) =>
        rings.Split(' ').Aggregate(group, (before, ring) => before.See(Self, Names(ring), new ReconfigurationRules()));

    private static string PastOf(VoterGroup group) => string.Join(' ', group.Past.Select(past => string.Concat(past.Nodes)));

    private static VoterGroup GroupOf(long number, string voters) =>
        new(VoterGroup.Common, new Configuration(number, Id: number, [.. Names(voters).Select(name => new Voter(name, 1))]));

    private static NodeName[] Names(string letters) => [.. letters.Select(letter => NodeName.Of($"{letter}"))];
}
