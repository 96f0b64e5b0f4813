using System.Globalization;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node;

/// <summary>Runs a <see cref="NodeHost"/> as a process of its own.</summary>
internal static partial class NodeProcess
{
    /// <summary>
    /// Lets the thread that receives bytes also handle them (docs/design.md#inside-a-node). Call it before the first socket exists; what
    /// the operator has set stays.
    /// </summary>
    public static void TuneSockets(NodeSettings settings)
    {
        // With a database server, the recovery of the data would run on these threads.
        if (settings.Storage.Provider != Actors.Storage.StorageProvider.Sqlite) return;
        Default("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", 1);
        Default("DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT", Math.Max(1, Environment.ProcessorCount / 2));

        static void Default(string name, int value) => Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name) ?? value.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>Runs a node until it is stopped.</summary>
    /// <remarks>If the start fails or is interrupted by a signal, the process still ends in order and releases its ports.</remarks>
    /// <returns>The exit code of the process.</returns>
    public static async Task<int> RunAsync(NodeSettings settings, CancellationToken cancel)
    {
        // .NET looks for certificates of the user in each TLS handshake, and fails if there is no home directory, as in some containers.
        if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable("HOME")) && !OperatingSystem.IsWindows())
            Environment.SetEnvironmentVariable("HOME", Path.GetFullPath(settings.Options.Data));
        using var keepAlive = CollectorKeepAlive.Start();
        return await HostAsync(settings, adapt: null, cancel);
    }

    /// <summary>The part of <see cref="RunAsync"/> that changes nothing in the process, so that several nodes can share one.</summary>
    public static async Task<int> HostAsync(NodeSettings settings, Action<WebApplicationBuilder>? adapt, CancellationToken cancel)
    {
        var exit = new ExitCode();
        await using var app = NodeHost.Build(settings, exit, adapt: adapt);
        var log = app.Services.GetRequiredService<ILogger<NodeRuntime>>();
        app.Lifetime.ApplicationStopping.Register(() => SayStopping(log));
        try
        {
            await StartAsync(app, exit, log, cancel);
            await app.WaitForShutdownAsync(cancel);
        }
        catch (Exception error)
        {
            SayNotStopped(log, error);
            exit.Value = ExitCode.Failed;
        }

        return exit.Value;
    }

    private static async Task StartAsync(WebApplication app, ExitCode exit, ILogger log, CancellationToken cancel)
    {
        try
        {
            await app.StartAsync(cancel);
        }
        catch (Exception) when (app.Lifetime.ApplicationStopping.IsCancellationRequested)
        {
            // The host throws if it is stopped during the start.
        }
        catch (Exception error)
        {
            SayNotStarted(log, error.Message, error);
            exit.Value = ExitCode.Failed;
            app.Lifetime.StopApplication();
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The node is stopping")]
    private static partial void SayStopping(ILogger log);

    [LoggerMessage(Level = LogLevel.Critical, Message = "The node cannot start: {Reason}")]
    private static partial void SayNotStarted(ILogger log, string reason, Exception error);

    [LoggerMessage(Level = LogLevel.Critical, Message = "The node did not stop in order. No acknowledged write is lost: the next start reads all data from disk")]
    private static partial void SayNotStopped(ILogger log, Exception error);
}
