using GossipCluster.Core.Paxos;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>A node that has always been alone votes in a configuration with the number 0 (docs/deciding.md).</summary>
public sealed class LoneNodeTests
{
    [Fact]
    public void It_keeps_its_configuration_through_a_restart()
    {
        var s = Alone();
        s.Run(s.A, "INCR");
        var configuration = ConfigurationOf(s.A);

        s.Restart(s.A);

        Assert.Equal("2", s.Run(s.A, "INCR").Text);
        Assert.Equal(0, configuration.Number);
        Assert.Equal([s.A.Name], configuration.Names);
        Assert.Equal(configuration.Id, ConfigurationOf(s.A).Id);
    }

    [Fact]
    public void Its_cluster_grows_although_one_of_the_new_nodes_is_dead()
    {
        var s = Alone();
        s.Run(s.A, "SET mine NX");
        var joiners = s.World.Nodes.Except([s.A]).Take(2).ToList();
        joiners[1].Crash("is killed");

        s.Join(joiners);
        s.Wait(3);

        Assert.Equal("mine", s.Run(joiners[0], "SET yours NX GET").Text);
    }

    [Fact]
    public void Its_configuration_gives_way_to_that_of_the_cluster_whose_disk_it_has_lost()
    {
        var s = new Story();
        s.Run(s.A, "SET mine NX");
        var real = ConfigurationOf(s.B);
        var alone = new Configuration(Number: 0, Id: long.MaxValue, [new Voter(s.A.Name, Disk: 1)]);

        var met = new VoterGroup(VoterGroup.Common, alone).Join(new VoterGroup(VoterGroup.Common, real));

        Assert.Same(real, met.Configuration);
    }

    private static Story Alone() => new(change: plan => plan with { FirstMembers = 1 });

    private static Configuration ConfigurationOf(SimNode node) => node.ReplicaOf(0).Voters.GroupOf(VoterGroup.Common).Configuration;
}
