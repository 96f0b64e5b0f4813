using System.Collections.Concurrent;
using System.Globalization;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests;

/// <summary>A run of a cluster that its seed decides.</summary>
internal interface ISeededRun
{
    Simulation World { get; }

    /// <summary>Throws if a promise is broken.</summary>
    void Run();
}

/// <summary>Runs many seeds.</summary>
internal static class Seeds
{
    // In fewer runs, a single excuse would decide whether a check is effective.
    private const int JudgedCountMin = 100;
    private const int FailuresMax = 20;
    private const int SearchedMax = 400;
    private const int QuickCount = 2;

    /// <summary>
    /// For loops over seeds: one thread for each core. Without a limit, the thread pool adds a thread every half second while other processes keep this one waiting, and hundreds of
    /// simulations take memory and finish none.
    /// </summary>
    public static readonly ParallelOptions OneThreadPerCore = new() { MaxDegreeOfParallelism = Environment.ProcessorCount };

    /// <summary>True if the current test runs in its long form.</summary>
    public static bool AreLong => LongTests.AreOn;

    /// <summary>Runs the seeds that GOSSIPCLUSTER_FIRST_SEED and GOSSIPCLUSTER_SEEDS select, and prints what was checked.</summary>
    /// <remarks>
    /// Without GOSSIPCLUSTER_SEEDS, the seeds from 0 on always run, and a first seed adds as many again. Only those from 0 on decide
    /// whether checks are effective, because a few hundred arbitrary seeds could miss that bound by chance.
    /// A single seed also prints its trace.
    /// </remarks>
    /// <param name="countDefault">The number of seeds. A plain <c>dotnet test</c> runs only the first few.</param>
    /// <param name="promises">Each must be checked effectively.</param>
    /// <param name="create">Creates the run of a seed, with or without a trace.</param>
    public static void Run(int countDefault, Promise[] promises, Func<int, bool, ISeededRun> create)
    {
        var first = Setting("GOSSIPCLUSTER_FIRST_SEED") ?? 0;
        if (Setting("GOSSIPCLUSTER_SEEDS") is { } count)
        {
            RunRange(first, count, promises, create, isJudged: true);
            return;
        }

        var chosen = LongTests.AreRequested ? countDefault : QuickCount;
        RunRange(0, chosen, promises, create, isJudged: true);
        if (first != 0) RunRange(first, chosen, promises, create, isJudged: false);
    }

    /// <summary>Checks that a seed detects a mutant. Other code gives other runs, so the next seeds are tried too.</summary>
    public static void AssertAny(int known, Func<int, bool> detects)
    {
        LongTests.Require(inEveryFifth: true);
        var seed = Enumerable.Range(known, SearchedMax).FirstOrDefault(detects, -1);
        Assert.True(seed >= 0, $"None of {SearchedMax} seeds from {known} on detects the mutant.");
        if (seed != known) TestContext.Current.TestOutputHelper!.WriteLine($"Start at seed {seed} instead of {known}.");
    }

    /// <summary>True if a run fails with an error that contains the text.</summary>
    public static bool Shows(ISeededRun run, string text) =>
        Xunit.Record.Exception(run.Run)?.Message.Contains(text, StringComparison.Ordinal) == true;

    private static void RunRange(int first, int count, Promise[] promises, Func<int, bool, ISeededRun> create, bool isJudged)
    {
        var report = new CheckReport(promises);
        var output = TestContext.Current.TestOutputHelper!;
        var failures = new ConcurrentDictionary<int, Exception>();
        Parallel.For(first, first + count, OneThreadPerCore, (seed, loop) =>
        {
            var run = create(seed, count == 1);
            if (Xunit.Record.Exception(run.Run) is not { } broken) report.Add(run.World.Plan, run.World.Checks);
            else if (failures.TryAdd(seed, broken) && failures.Count >= FailuresMax) loop.Stop();
            if (count == 1 && failures.IsEmpty) output.WriteLine($"{run.World.Plan}\n{run.World.TraceText}");
        });

        output.WriteLine($"Seeds {first} to {first + count - 1}:\n{report}");
        if (!failures.IsEmpty) Assert.Fail(Describe(failures, create));
        if (isJudged && count >= JudgedCountMin) Assert.Empty(report.Weak);
    }

    /// <summary>Runs the first failed seed again with a trace, and lists all failures.</summary>
    private static string Describe(IReadOnlyDictionary<int, Exception> failures, Func<int, bool, ISeededRun> create)
    {
        var seed = failures.Keys.Min();
        var again = create(seed, true);
        var ending = Xunit.Record.Exception(again.Run)?.ToString() ?? $"seed {seed} does not replay";
        var list = failures.Keys.Order().Select(failed => $"seed {failed}: {failures[failed].Message.Split('\n')[0]}");
        return $"{again.World.Plan}\n{again.World.TraceText}\n{ending}\n\n{string.Join('\n', list)}";
    }

    public static int? Setting(string name) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var value) ? value : null;
}
