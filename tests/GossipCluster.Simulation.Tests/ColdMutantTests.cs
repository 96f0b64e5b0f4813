using GossipCluster.Simulation.Tests.Cold;

namespace GossipCluster.Simulation.Tests;

public sealed class ColdMutantTests
{
    [Theory]
    [InlineData(ColdMutant.SnapshotBeforeRows, 0)]
    [InlineData(ColdMutant.CoolsChangedKey, 0)]
    [InlineData(ColdMutant.SweepsBeforeSnapshot, 1)]
    [InlineData(ColdMutant.SweepsUnderFrozenState, 24)]
    [InlineData(ColdMutant.UnreadableIsEmpty, 4)]
    [InlineData(ColdMutant.CacheSurvivesRenaming, 1)]
    [InlineData(ColdMutant.ReplacesLostByOlder, 43)]
    [InlineData(ColdMutant.StubLosesNotes, 7)]
    [InlineData(ColdMutant.StubLosesEnd, 448)]
    [InlineData(ColdMutant.ReusesRowNumbers, 13)]
    public void The_simulator_detects_each_broken_rule(ColdMutant mutant, int known) => Seeds.AssertAny(known, seed =>
    {
        var plan = SimPlan.Of(seed) with { Cools = true, DamagesRows = mutant == ColdMutant.ReplacesLostByOlder };
        return Simulation.BrokenBy(plan with { ColdMutant = mutant }) is not null && Simulation.BrokenBy(plan) is null;
    });
}
