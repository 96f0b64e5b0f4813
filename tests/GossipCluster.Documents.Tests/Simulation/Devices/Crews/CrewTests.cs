using GossipCluster.Simulation.Tests.Checks;
using static GossipCluster.Simulation.Tests.Devices.Crews.CrewPromises;

namespace GossipCluster.Simulation.Tests.Devices.Crews;

/// <summary>Handlers of conflicts, migrations, the office's resolutions and restores, all in one run.</summary>
public sealed class CrewTests
{
    private static readonly Dictionary<CrewMutant, (Promise Broken, int Seed)> Known = new()
    {
        [CrewMutant.NoVersions] = (RightForm, 0),
        [CrewMutant.UploadBeforeMigrations] = (RightForm, 0),
        [CrewMutant.KeptWithoutVersions] = (KnowsVersion, 28),
        [CrewMutant.VersionLeavesWithDocument] = (KnowsVersion, 1528),
        [CrewMutant.RepeatsAcrossVersions] = (RightForm, 0),
        [CrewMutant.OnlyFirstNamed] = (CountsOnce, 185),
        [CrewMutant.ResolutionsForgotten] = (CountsOnce, 4),
        [CrewMutant.ResolvedDropped] = (NothingVanishes, 62),
        [CrewMutant.NoRemainders] = (NothingVanishes, 6),
        [CrewMutant.RemaindersAlone] = (CountsOnce, 1_015_867),
        [CrewMutant.PartsStayListed] = (ResolvedLeaves, 2_149_410),
    };

    public static TheoryData<CrewMutant> Mutants => [.. Enum.GetValues<CrewMutant>().Skip(1)];

    [Fact]
    public void Work_counts_once_in_the_right_form_or_stays_listed() =>
        Seeds.Run(Seeds.AreLong ? 300 : 100, All, (seed, trace) => new CrewRun(seed, trace: trace));

    /// <summary>A restore brings back a change that a merged one has replaced, or the office resolves a change and its remainder.</summary>
    [Theory]
    [InlineData(1_015_489)]
    [InlineData(1_018_368)]
    [InlineData(2_149_410)]
    public void A_change_and_its_parts_count_once(int seed) => new CrewRun(seed).Run();

    /// <summary>Two attempts of one change leave equal steps on two documents, and the office resolves only the first remainder.</summary>
    [Fact]
    public void Remainders_with_equal_steps_stay_apart() => new CrewRun(2_038_298).Run();

    [Theory]
    [MemberData(nameof(Mutants))]
    public void A_wrong_design_breaks_its_promise(CrewMutant mutant) =>
        Seeds.AssertAny(Known[mutant].Seed, seed => Seeds.Shows(new CrewRun(seed, mutant), Known[mutant].Broken.Name));
}
