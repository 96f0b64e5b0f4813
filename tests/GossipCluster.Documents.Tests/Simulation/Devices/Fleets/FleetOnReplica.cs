namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>A fleet on one replica. Requests are cheap here, so a run has many restores and copies.</summary>
internal sealed class FleetOnReplica(int seed, FleetMutant mutant = FleetMutant.None, bool trace = false) : ISeededRun
{
    private const int Steps = 40;

    // A snapshot must first be made, and then be resumed after its original has uploaded.
    private const int StepsWithCopies = 56;

    public Simulation World { get; } = new(SimPlan.Of(seed), trace);

    public void Run()
    {
        var random = new Random(~seed);
        var plan = FleetPlan.Of(random, mutant);
        var fleet = new Fleet(new OneReplica(World, random, plan.OfNodes), random, plan);
        for (var step = 0; step < (plan.HasCopies ? StepsWithCopies : Steps); step++)
        {
            fleet.Step();
            World.Advance(World.Delay(40));
        }

        fleet.CheckEnd();
    }
}
