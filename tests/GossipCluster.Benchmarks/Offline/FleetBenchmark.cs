using System.CommandLine;
using System.Diagnostics;
using GossipCluster.Benchmarks.BesideCouch;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Offline;

/// <summary>Measures how soon waiting devices see the change of another device.</summary>
internal static class FleetBenchmark
{
    public const string Heading = "| uploads a second | uploads | p50 / p99 / longest, ms | cores of nodes / application / devices |";

    private const int WarmUpSeconds = 10;

    private static readonly int[] WarmUpRates = [20, 50, 100, 100, 100, 100];
    private static readonly Argument<string> Programs = new("folder") { Description = "Has the published node." };
    private static readonly Option<int> Devices = new("--devices") { Description = "Ten in a bucket.", DefaultValueFactory = _ => 1_000 };

    private static readonly Option<string> Files = new("--files")
    {
        Description = "The folder for the files of the devices.",
        DefaultValueFactory = _ => Path.GetTempPath(),
    };

    private static readonly Option<int> Rate = new("--rate") { Description = "Uploads a second.", DefaultValueFactory = _ => 200 };
    private static readonly Option<int> Seconds = new("--seconds") { Description = "After the warm-up.", DefaultValueFactory = _ => 60 };

    public static Task<int> RunAsync(string[] args)
    {
        var command = new RootCommand("The time until waiting devices see a change.") { Programs, Devices, Files, Rate, Seconds };
        command.SetAction(async (parsed, _) =>
        {
            await using var store = new GossipStore(Path.GetFullPath(parsed.GetValue(Programs)!));
            await store.FormAsync();
            using var application = await SyncApplication.StartAsync(store);
            await using var fleet = new ShopFleet(parsed.GetValue(Files)!);
            await fleet.OpenAsync(parsed.GetValue(Devices) / ShopFleet.DevicesInBucket * ShopFleet.DevicesInBucket, application.Port);

            Console.WriteLine(Heading);
            foreach (var rate in WarmUpRates) await MeasureAsync(fleet, rate, WarmUpSeconds, CpuTimes);
            await MeasureAsync(fleet, parsed.GetValue(Rate), parsed.GetValue(Seconds), CpuTimes);

            TimeSpan[] CpuTimes() => [store.Cpu, application.Cpu, Environment.CpuUsage.TotalTime];
        });
        return command.Parse(args).InvokeAsync();
    }

    public static async Task MeasureAsync(Fleet fleet, int rate, int seconds, Func<TimeSpan[]> cpuTimes)
    {
        var before = cpuTimes();
        var watch = Stopwatch.StartNew();
        var delays = await fleet.UploadAsync(rate, seconds);
        var cores = cpuTimes().Zip(before, (now, then) => Invariant($"{(now - then) / watch.Elapsed:0.00}"));

        var times = Invariant($"{Percentile(50):0} / {Percentile(99):0} / {Percentile(100):0}");
        Console.WriteLine(Invariant($"| {rate} | {delays.Length} | {times} | {string.Join(" / ", cores)} |"));

        double Percentile(int percent) => delays[(delays.Length - 1) * percent / 100].TotalMilliseconds;
    }
}
