using System.Globalization;
using GossipCluster.Extensions;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>Generated classes and histories against plain C#.</summary>
/// <remarks>GOSSIPCLUSTER_CLASSES and GOSSIPCLUSTER_HISTORIES set the size of a longer run.</remarks>
public sealed class LawTests : DeviceTest
{
    private const int ClassesAtOnce = 20;
    private const double RefusedShareMax = 0.02;

    private readonly Office _office;
    private int _deviceCount;

    public LawTests() => _office = new Office(access => Access = access);

    protected override Func<OfflineFailure, CancellationToken, Task> OnFailedChange => (failure, _) => _office.TakeAsync(failure);

    [Slow]
    [Fact]
    public async Task Each_call_does_what_the_same_code_does_to_objects_or_throws_and_changes_nothing()
    {
        await Cluster.AddKeyIndexAsync(Cancel);
        await Node.Client.Documents.AddKeyIndexAsync(Cancel);
        var stage = new Stage(Node.Client, OpenDeviceAsync, _office, Cancel);
        var historyCount = Setting("HISTORIES", 20);
        var blueprints = Enumerable.Range(Setting("FIRST_SEED", 1), Setting("CLASSES", 40)).Select(Blueprint.Of);

        List<string> broken = [];
        foreach (var some in blueprints.Chunk(ClassesAtOnce))
        {
            foreach (var (blueprint, law) in await BrokenOfAsync(some, stage, historyCount))
                broken.Add(broken.Count == 0 ? await ShrinkAsync(blueprint, law, stage) : $"{blueprint}\n{law}");
        }

        var causes = stage.Refusals.CountBy(cause => cause).OrderByDescending(cause => cause.Value);
        var report = $"{stage.Refusals.Count} of {stage.CallCount} calls were refused.\n{string.Join('\n', causes)}";
        TestContext.Current.SendDiagnosticMessage(report);
        Assert.True(broken.Count == 0, string.Join("\n\n", broken));

        // The laws demand the refusal of a getter that reads the clock.
        var avoidable = stage.Refusals.Count(cause => !cause.Contains("reads the clock", StringComparison.Ordinal));
        Assert.True(avoidable <= RefusedShareMax * stage.CallCount, report);
    }

    private static int Setting(string name, int otherwise) =>
        Environment.GetEnvironmentVariable($"GOSSIPCLUSTER_{name}") is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;

    private async Task<List<(Blueprint Blueprint, string Law)>> BrokenOfAsync(Blueprint[] blueprints, Stage stage, int historyCount)
    {
        List<(Blueprint, string)> broken = [];
        foreach (var (blueprint, generated) in blueprints.Zip(await ClassCompiler.CompileAsync(blueprints, Folder, Cancel)))
        {
            if (await generated.RunAsync(stage, blueprint, historyCount) is { } law) broken.Add((blueprint, law));
        }

        return broken;
    }

    /// <summary>Leaves out one trait after another, as long as the class still breaks a law.</summary>
    private async Task<string> ShrinkAsync(Blueprint blueprint, string law, Stage stage)
    {
        if (blueprint.Traits.Count == 1) return $"{blueprint}\n{law}";

        Blueprint[] smaller = [.. blueprint.Traits.Select(trait => blueprint with { Traits = [.. blueprint.Traits.Except([trait])] })];
        return await BrokenOfAsync(smaller, stage, historyCount: 60) is [var first, ..]
            ? await ShrinkAsync(first.Blueprint, first.Law, stage)
            : $"{blueprint}\n{law}";
    }

    private Task<OfflineCopy> OpenDeviceAsync(OfflineOptions options)
    {
        _deviceCount++;
        return OfflineCopy.OpenAsync(PathOf(FormattableString.Invariant($"device{_deviceCount}")), Http, options, Cancel);
    }
}
