using System.Runtime.CompilerServices;
using GossipCluster.Core.Modules;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;
using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests;

/// <summary>The clusters of this project have the commands of Redis, and no documents.</summary>
internal sealed class RedisFeature : SimFeature
{
    [ModuleInitializer]
    internal static void Register()
    {
        Catalog.Register(new RedisModule());
        Current = new RedisFeature();
    }

    public override IEnumerable<object> RulesFor(Simulation world) =>
    [
        new SessionRules
        {
            FencesEarlierAttempts = world.Plan.Deciding != DecidingMutant.LateAttemptRuns,
            SkipsMovesOfAbsentNodes = world.Plan.Deciding != DecidingMutant.MovesForDeadNodes,
        },
    ];

    public override void CheckLocalRequests(Simulation world) => new LocalRequests(world).Run();
}
