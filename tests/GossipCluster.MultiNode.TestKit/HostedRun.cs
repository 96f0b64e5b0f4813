using System.Collections;
using GossipCluster.Node;
using GossipCluster.Node.Network;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using ProcessSettings = GossipCluster.Cli.Processes.NodeSettings;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>A whole node in the process of the tests, with the program's arguments, checks, sockets and files.</summary>
/// <remarks>Such nodes share their compiled code, which is most of what a process costs, but also their heap and metrics.</remarks>
internal sealed class HostedRun : INodeRun
{
    private static readonly TimeSpan EndPatience = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _stop = new();

    // Tests and starting nodes block threads of the pool. The running nodes must not wait until the pool has grown.
    static HostedRun() => PoolThreads.Add(3 * Environment.ProcessorCount);

    public HostedRun(ProcessSettings settings, string logFile)
    {
        var log = new LogFile(logFile);
        log.Write($"--- {DateTimeOffset.UtcNow:O} in the process of the tests{Environment.NewLine}");

        // The node must not inherit the context of the test that happens to start it.
        using (ExecutionContext.SuppressFlow()) Exited = Task.Run(() => RunAsync(settings, log));
    }

    public bool HasExited => Exited.IsCompleted;

    public Task<int> Exited { get; }

    public async Task<bool> StopAsync(TimeSpan patience)
    {
        if (HasExited) return true;

        _ = _stop.CancelAsync();
        await ((Task)Exited).WaitAsync(patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return HasExited;
    }

    public async ValueTask DisposeAsync()
    {
        if (!await StopAsync(EndPatience)) throw new TimeoutException($"A node did not stop within {EndPatience.TotalSeconds} s.");
        _stop.Dispose();
    }

    private async Task<int> RunAsync(ProcessSettings given, LogFile log)
    {
        using var closing = log;
        List<string> errors = [];
        var parsed = NodeCommand.Create((_, _) => Task.FromResult(0)).Parse(ArgumentsOf(given));
        errors.AddRange(parsed.Errors.Select(error => error.Message));
        var settings = errors.Count == 0 ? NodeCommand.Load(parsed, EnvironmentOf(given), errors) : null;
        if (settings is null) return Complain(log, errors, ExitCode.BadOptions);

        StartHistory.Add(settings.Options.Data, DateTimeOffset.UtcNow);
        errors.AddRange(Preflight.ErrorsOf(settings.Options));
        if (errors.Count > 0) return Complain(log, errors, ExitCode.Failed);

        var formatter = Node.Logging.LogLine.FormatterOf(settings.Options.LogFormat);
        return await NodeProcess.HostAsync(settings, builder => Adapt(builder, log, formatter), _stop.Token);
    }

    private static void Adapt(WebApplicationBuilder builder, LogFile log, string formatter)
    {
        builder.Services.Replace(ServiceDescriptor.Singleton<IHostLifetime, NoLifetime>());
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(services => log.ProviderFor(services.GetServices<ConsoleFormatter>().Single(IsChosen)));

        bool IsChosen(ConsoleFormatter candidate) => candidate.Name == formatter;
    }

    /// <summary>The node ends with this process anyway, so it watches no parent.</summary>
    private static List<string> ArgumentsOf(ProcessSettings settings)
    {
        var arguments = settings.Arguments.ToList();
        arguments.RemoveRange(arguments.IndexOf("--parent"), 2);
        return arguments;
    }

    private static IDictionary EnvironmentOf(ProcessSettings settings)
    {
        var environment = Environment.GetEnvironmentVariables();
        foreach (var (name, value) in settings.Environment) environment[name] = value;
        return environment;
    }

    private static int Complain(LogFile log, List<string> errors, int exitCode)
    {
        foreach (var error in errors) log.Write(error + Environment.NewLine);
        return exitCode;
    }
}
