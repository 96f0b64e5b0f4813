using System.CommandLine;
using System.Globalization;
using System.Runtime.InteropServices;
using GossipCluster.Cli.Palettes;
using GossipCluster.Cli.Processes;

namespace GossipCluster.Cli.Bench;

/// <summary><c>gossip bench</c>: puts load on a cluster and reports its throughput, latencies and CPU time.</summary>
internal static class BenchCommand
{
    private const StringSplitOptions Trimmed = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;

    // The largest body that a node can be set to accept.
    private const int RequestBytesMax = 256 << 20;

    public static Command Create() => Create(RunAsync);

    /// <param name="run">Receives the settings of a valid command line and returns the exit code.</param>
    public static Command Create(Func<BenchSettings, Task<int>> run)
    {
        var node = Parsed("--node", "URLs of nodes, separated by commas. The connections are spread over them. [default: http://127.0.0.1:8091]", ParseNodes);
        var type = new Option<string>("--type") { Description = "Bucket type.", DefaultValueFactory = _ => "counters" }.AcceptOnlyFromAmong([.. BenchOperation.ByType.Keys]);
        var mix = new Option<string?>("--mix") { Description = "Operations and their weights, as in increment=80,read=20. [default: 80 % writes, 20 % reads]" };
        var bucket = new Option<string>("--bucket") { Description = "Bucket.", DefaultValueFactory = _ => "bench" };
        var keys = Number("--keys", "Number of keys.", 10_000, 100_000_000);
        var distribution = new Option<string>("--distribution") { Description = "uniform: all keys equally often. zipf: a few keys much more often than the others.", DefaultValueFactory = _ => "uniform" }
            .AcceptOnlyFromAmong("uniform", "zipf");
        var connections = Number("--connections", "Number of connections. Each sends one request at a time.", 64, 10_000);
        var duration = DurationOptions.Create("--duration", "How long to measure. [default: 30s]");
        var warmup = DurationOptions.Create("--warmup", "How long to put load on before measuring. [default: 5s]");
        var timeout = DurationOptions.Create("--timeout", "How long to wait for an answer. [default: 10s]");
        timeout.Validators.Add(result =>
        {
            // The parsed value would throw if the text is not a duration.
            if (result.Tokens is [var text] && Durations.TryParse(text.Value, out var time) && time == TimeSpan.Zero)
                result.AddError("--timeout must be above 0.");
        });
        var rate = Parsed(
            "--rate",
            "Operations per second, on a fixed schedule. "
            + "Each latency counts from the scheduled time, even if the cluster falls behind. "
            + "[default: send the next request when the last is answered]",
            ParseRate);
        var batch = Number("--batch", "Operations per request. With more than 1, the requests use the route /batch.", 1, 10_000);
        var valueSize = Number("--value-size", "Size in bytes of each set element or register value.", 16, 1_000_000);
        var pids = Parsed("--pids", "Process ids of the nodes, separated by commas, to measure their CPU time.", ParsePids);
        var output = OutputFormats.Option("For people, or for programs: one JSON object. Progress goes to standard error.");

        var command = new Command("bench", "Puts load on a cluster and reports throughput, latencies and CPU time per operation.")
        {
            node, type, mix, bucket, keys, distribution, connections, duration, warmup, timeout, rate, batch, valueSize, pids, output,
        };
        command.SetAction((parsed, _) => run(new BenchSettings
        {
            Nodes = parsed.GetValue(node) is [_, ..] nodes ? nodes : [new Uri("http://127.0.0.1:8091")],
            Type = parsed.GetValue(type)!,
            Bucket = parsed.GetValue(bucket)!,
            Mix = BenchOperation.ParseMix(parsed.GetValue(type)!, parsed.GetValue(mix)),
            KeyCount = parsed.GetValue(keys),
            Distribution = parsed.GetValue(distribution)!,
            Connections = parsed.GetValue(connections),
            Warmup = parsed.GetValue(warmup) ?? TimeSpan.FromSeconds(5),
            Duration = parsed.GetValue(duration) ?? TimeSpan.FromSeconds(30),
            Timeout = parsed.GetValue(timeout) ?? TimeSpan.FromSeconds(10),
            Rate = parsed.GetValue(rate),
            Batch = parsed.GetValue(batch),
            ValueSize = parsed.GetValue(valueSize),
            Pids = parsed.GetValue(pids)!,
            Output = OutputFormats.Of(parsed.GetValue(output)),
        }));
        return command;
    }

    private static async Task<int> RunAsync(BenchSettings settings)
    {
        if (settings.RequestBytes > RequestBytesMax)
            throw new CommandException("A request would be larger than 256 MiB. Lower --batch or --value-size.", ExitCode.Usage);
        if (settings.RequestsBytes > GC.GetGCMemoryInfo().TotalAvailableMemoryBytes)
        {
            var need = $"The requests would take about {settings.RequestsBytes >> 20} MiB, more than this process can use.";
            throw new CommandException($"{need} Lower --connections, --batch or --value-size.", ExitCode.Usage);
        }

        foreach (var pid in settings.Pids)
        {
            if (LoadGenerator.CpuOf(pid) is null) throw new CommandException($"--pids: there is no process {pid}. 'gossip dev' shows the process ids of its nodes.", ExitCode.Usage);
        }

        // The thread that receives an answer also sends the next request. On a machine that also runs the cluster, changes of threads would cost it CPU time.
        Environment.SetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", "1");

        Signal.ReceiveInterrupt();
        using var interrupted = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt);
        var run = new LoadGenerator(settings, Console.Error.WriteLine);
        await run.RunAsync(interrupted.Token);

        Console.WriteLine(settings.Output == OutputFormat.Json ? BenchReport.Json(run) : BenchReport.Text(run));
        return interrupted.IsCancellationRequested ? ExitCode.Interrupted
            : run.Total.Succeeded == 0 ? ExitCode.Failed
            : run.Total.Failed > 0 || run.NotSent > 0 ? ExitCode.WithFailures
            : ExitCode.Done;

        void Interrupt(PosixSignalContext context)
        {
            context.Cancel = true;
            interrupted.Cancel();
        }
    }

    private static Option<int> Number(string name, string description, int standard, int most)
    {
        var least = Math.Min(standard, 1);
        var option = Parsed(name, description, text => int.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= least && number <= most
            ? number
            : throw new FormatException($"{name} is {text}; choose {least} to {most}."));
        option.DefaultValueFactory = _ => standard;
        return option;
    }

    /// <summary>An option with a parser of its own. The message of its <see cref="FormatException"/> is shown to the user.</summary>
    private static Option<T> Parsed<T>(string name, string description, Func<string, T> parse) => new(name)
    {
        Description = description,
        Arity = ArgumentArity.ExactlyOne,
        CustomParser = result =>
        {
            try
            {
                return parse(result.Tokens[0].Value);
            }
            catch (FormatException wrong)
            {
                result.AddError(wrong.Message);
                return default;
            }
        },
    };

    private static Uri[] ParseNodes(string text) =>
    [
        .. text.Split(',', Trimmed).Select(part => Uri.TryCreate(part, UriKind.Absolute, out var node) && node.Scheme == Uri.UriSchemeHttp
            ? node
            : throw new FormatException($"'{part}' in --node is not a URL as http://127.0.0.1:8091 (https is not supported).")),
    ];

    private static double? ParseRate(string text) => double.TryParse(text, CultureInfo.InvariantCulture, out var rate) && rate is > 0 and <= 10_000_000
        ? rate
        : throw new FormatException($"--rate is {text}; choose a number above 0, up to 10000000.");

    private static int[] ParsePids(string text) =>
    [
        .. text.Split(',', Trimmed).Distinct(StringComparer.Ordinal).Select(part => int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var pid)
            ? pid
            : throw new FormatException($"'{part}' in --pids is not a process id.")),
    ];
}
