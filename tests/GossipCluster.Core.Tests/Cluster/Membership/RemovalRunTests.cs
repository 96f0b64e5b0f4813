using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Membership;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Core.Tests.Cluster.Membership;

/// <summary>Seeded runs of <see cref="DeadNodeRemoval"/> with kills, restarts, splits and one-way cuts.</summary>
[Slow]
public sealed class RemovalRunTests
{
    private const int Seeds = 100;
    private const int MutantSeedsMax = 300;
    private const int FaultSeconds = 200;
    private const int CalmSeconds = 120;

    [Fact]
    public void No_removal_breaks_a_guard_and_after_the_faults_only_dead_nodes_are_missing()
    {
        var worlds = new List<RemovalWorld>();
        for (var seed = 0; seed < Seeds; seed++)
        {
            var world = RunFaults(seed, RemovalRules.Standard);
            Calm(world, seed);

            Assert.True(world.Broken.Count == 0, $"Seed {seed} breaks {string.Join(", ", world.Broken)}");
            AssertSettled(world, seed);
            worlds.Add(world);
        }

        Assert.True(worlds.Sum(world => world.Removals) > Seeds, "too few removals");
        Assert.True(worlds.Sum(world => world.Returns) > Seeds / 2, "too few returns");
        Assert.True(worlds.Sum(world => world.Refutations) > Seeds / 10, "too few refutations");
    }

    [Theory]
    [InlineData(RemovalGuard.Minority)]
    [InlineData(RemovalGuard.TooFewMembers)]
    [InlineData(RemovalGuard.WholeZone)]
    [InlineData(RemovalGuard.PartitionMajority)]
    [InlineData(RemovalGuard.Unconfirmed)]
    [InlineData(RemovalGuard.Handoff)]
    [InlineData(RemovalGuard.OtherRemoval)]
    [InlineData(RemovalGuard.Memory)]
    public void The_runs_detect_a_missing_guard(RemovalGuard guard) =>
        Assert.Contains(Enumerable.Range(0, MutantSeedsMax), seed => RunFaults(seed, new Without(guard)).Broken.Contains(guard));

    private static RemovalWorld RunFaults(int seed, RemovalRules rules)
    {
        var random = new Random(seed);
        var world = new RemovalWorld(MembersOf(random), partitions: 1 << random.Next(5), seed, rules)
        {
            Loss = random.Next(4) * 0.25,
            HandoffMax = random.Next(2) * 30,
            PartitionBytes = seed % 5 == 4 ? 1_000 : 0,
        };

        // The worst moment for a fault: only the author has the removal.
        world.OnRemoval = author =>
        {
            if (random.Next(2) == 0) world.Split([author]);
        };
        while (world.Now < FaultSeconds)
        {
            AddFault(world, random);
            world.Pass(random.Next(15));
        }

        return world;
    }

    private static List<RingMember> MembersOf(Random random)
    {
        var zones = random.Next(1, 4);
        var regions = random.Next(5) == 0 ? 2 : 1;
        var count = regions == 2 ? random.Next(8, 11) : random.Next(4, 10);
        return
        [
            .. Enumerable.Range(0, count).Select(number =>
                new RingMember(NodeName.Of($"n{number}"), Zone: $"z{random.Next(zones)}", Region: $"r{number % regions}")),
        ];
    }

    private static void AddFault(RemovalWorld world, Random random)
    {
        var node = world.Nodes[random.Next(world.Nodes.Count)];
        var some = world.Nodes.Where(other => other != node && random.Next(2) == 0).ToList();
        switch (random.Next(12))
        {
            case 0 or 1 or 2:
                node.Kill();
                break;
            case 3:
                world.Start(node);
                break;
            case 4 or 5:
                foreach (var dead in world.Nodes.Where(other => !other.IsRunning)) world.Start(dead);
                break;
            case 6:
                world.Split(some);
                break;
            case 7:
                world.Cuts.UnionWith(some.Select(other => (node, other)));
                break;
            case 8:
                world.Cuts.UnionWith(some.Select(other => (other, node)));
                break;
            default:
                world.Cuts.Clear();
                break;
        }
    }

    /// <summary>Ends the faults. In every second run, one node stays dead.</summary>
    private static void Calm(RemovalWorld world, int seed)
    {
        world.OnRemoval = null;
        world.Loss = 0;
        world.HandoffMax = 5;
        world.Cuts.Clear();
        foreach (var node in world.Nodes.Where(node => !node.IsRunning)) world.Start(node);
        if (seed % 2 == 0) world.Nodes[seed / 2 % world.Nodes.Count].Kill();
        world.Pass(CalmSeconds);
    }

    private static void AssertSettled(RemovalWorld world, int seed)
    {
        var running = world.Nodes.Where(node => node.IsRunning).ToList();
        Assert.True(running.DistinctBy(node => node.Table.Digest).Count() == 1, $"Seed {seed}: the metadata still changes");
        foreach (var node in world.Nodes)
        {
            var judge = running.First(other => other.Member.Region == node.Member.Region);
            var isMember = judge.Ring.Contains(node.Name);
            var hasVotes = running.Exists(voter => RemovalVote.OpenOf(judge.Table, voter.Name) == node.Name);
            if (node.IsRunning) Assert.True(isMember && !hasVotes, $"Seed {seed}: {node.Name} runs, but is removed or voted against");
            else Assert.True(!isMember || world.Forbidding(judge, node).Any(), $"Seed {seed}: {node.Name} is dead, but still a member");
        }
    }

    private sealed class Without(RemovalGuard missing) : RemovalRules
    {
        public override bool Applies(RemovalGuard guard) => guard != missing;
    }
}
