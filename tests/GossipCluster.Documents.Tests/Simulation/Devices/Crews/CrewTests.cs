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
        [CrewMutant.RepeatsAcrossVersions] = (RightForm, 0),
        [CrewMutant.OnlyFirstNamed] = (CountsOnce, 185),
        [CrewMutant.ResolutionsForgotten] = (CountsOnce, 2),
        [CrewMutant.ResolvedDropped] = (NothingVanishes, 62),
        [CrewMutant.NoRemainders] = (NothingVanishes, 6),
    };

    public static TheoryData<CrewMutant> Mutants => [.. Enum.GetValues<CrewMutant>().Skip(1)];

    [Fact]
    public void Work_counts_once_in_the_right_form_or_stays_listed() =>
        Seeds.Run(Seeds.AreLong ? 300 : 100, All, (seed, trace) => new CrewRun(seed, trace: trace));

    [Theory]
    [MemberData(nameof(Mutants))]
    public void A_wrong_design_breaks_its_promise(CrewMutant mutant) =>
        Seeds.AssertAny(Known[mutant].Seed, seed => Seeds.Shows(new CrewRun(seed, mutant), Known[mutant].Broken.Name));
}
