using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Tests.Paxos;

/// <summary>A, B and C vote. The view is that of A.</summary>
public sealed class GroupViewTests
{
    private static readonly Configuration First = new(1, 1, [.. Names("ABC").Select(name => new Voter(name, 1))]);

    [Theory]
    [InlineData("ABD", "", "ABC")]
    [InlineData("ABD", "D", "ABD")]
    [InlineData("ADE", "E", "AEB")]
    [InlineData("ABCDE", "D", "ABCD")]
    [InlineData("AB", "", "AB")]
    public void A_former_voter_stays_for_each_primary_that_has_not_reported(string primaries, string reported, string next) =>
        Assert.Equal(Names(next), ViewOf(new Reader(primaries, reported, Homes: 0)).NextVoters(informed: []));

    [Fact]
    public void A_primary_that_has_taken_the_handover_becomes_a_voter() =>
        Assert.Equal(Names("ABD"), ViewOf(new Reader("ABD", Reported: "", Homes: 0)).NextVoters(informed: Names("D")));

    [Fact]
    public void Each_primary_gets_a_place_where_the_home_breaks_ties() =>
        Assert.Equal(Names("ABCXYZ"), ViewOf(new Reader("ABCXYZ", Reported: "XY", Homes: 7)).NextVoters(informed: []));

    private static NodeName[] Names(string letters) => [.. letters.Select(letter => NodeName.Of($"{letter}"))];

    private static GroupView ViewOf(Reader reader) => new(reader, new ReconfigurationRules(), VoterGroup.Common);

    private sealed record Reader(string Primaries, string Reported, ulong Homes) : IVoterReader
    {
        public NodeName Self => NodeName.Of("A");

        public VoterState State { get; } = new(Disk: 1, [new VoterGroup(VoterGroup.Common, First)]);

        public long Ring => 1;

        public NodeName[] PrimariesOf(string subject) => Names(Primaries);

        public ulong HomesOf(string subject) => Homes;

        public bool Reaches(NodeName node) => true;

        public bool MustSyncWith(NodeName node) => false;

        public bool IsRemoved(NodeName node) => false;

        public ulong? DiskOf(NodeName node) => Names(Reported).Contains(node) ? 1 : null;

        public Readiness? ReadinessOf(NodeName node) => DiskOf(node) is null ? null : new Readiness(IsFilled: true, MayLead: true);
    }
}
