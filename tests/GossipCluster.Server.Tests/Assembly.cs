using GossipCluster.MultiNode.TestKit;

[assembly: AssemblyFixture(typeof(MachineTurn))]
