using GossipCluster.Simulation.Tests.Cold;

namespace GossipCluster.Simulation.Tests;

public sealed class ColdMutantTests
{
    [Theory]
    [InlineData(ColdMutant.SnapshotBeforeRows, 0)]
    [InlineData(ColdMutant.CoolsChangedKey, 0)]
    [InlineData(ColdMutant.SweepsBeforeSnapshot, 0)]
    [InlineData(ColdMutant.SweepsUnderFrozenState, 0)]
    [InlineData(ColdMutant.UnreadableIsEmpty, 0)]
    [InlineData(ColdMutant.CacheSurvivesRenaming, 0)]
    [InlineData(ColdMutant.FrozenUsesNewNames, 0)]
    [InlineData(ColdMutant.RenamingSkipsRows, 0)]
    [InlineData(ColdMutant.AdoptsUnread, 0)]
    [InlineData(ColdMutant.ReplacesLostByOlder, 0)]
    [InlineData(ColdMutant.StubLosesNotes, 0)]
    [InlineData(ColdMutant.StubLosesEnd, 0)]
    [InlineData(ColdMutant.ReusesRowNumbers, 0)]
    public void The_simulator_detects_each_broken_rule(ColdMutant mutant, int known) => Seeds.AssertAny(known, seed =>
    {
        var plan = SimPlan.Of(seed) with { Cools = true, DamagesRows = mutant == ColdMutant.ReplacesLostByOlder };
        return Simulation.BrokenBy(plan with { ColdMutant = mutant }) is not null && Simulation.BrokenBy(plan) is null;
    });
}
