using System.Net;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Client;
using GossipCluster.Commands.Security;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Settings;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace GossipCluster.Node.Embedding;

/// <summary>
/// Runs the <see cref="NodeHost"/> inside an application. It starts before the application's services and stops after them.
/// </summary>
/// <remarks>
/// The node keeps a host of its own, so that its authorization and limits do not change the application. The client calls that host's HTTP
/// pipeline without a socket, so validation and errors are the same as over the network. The cost is that calls in the process pay for
/// JSON, and that the application has a second HTTP port.
/// </remarks>
internal sealed partial class EmbeddedNode : IApplicationNode, IAsyncDisposable, IDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly Refusal NotRunning = Refusal.Unavailable("The node in this application is not running. It starts and stops with the host.");

    private readonly GossipClusterOptions _options;
    private readonly IHostApplicationLifetime _application;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger _log;
    private readonly ExitCode _exit = new();
    private WebApplication? _host;
    private TypeCreation? _creation;
    private volatile RequestDelegate? _api;
    private Uri _address = InProcessHandler.Address;
    private string? _authorization;

    public EmbeddedNode(IOptions<GossipClusterOptions> options, IHostApplicationLifetime application, ILoggerFactory loggers)
    {
        (_options, _application, _loggers, _log) = (options.Value, application, loggers, loggers.CreateLogger("GossipCluster.Node"));
        Client = InProcessHandler.ClientOf(() => new SpellingHandler(new InProcessHandler(ServeAsync)), TimeProvider.System);
        Client.Stopping = application.ApplicationStopping;
    }

    public GossipClusterClient Client { get; }

    public async Task ServeAsync(HttpContext http)
    {
        if (_api is not { } api || _host is not { } host)
        {
            await NotRunning.ExecuteAsync(http);
            return;
        }

        if (_creation is { } creation && await creation.AdmitAsync(http) is { } missingType)
        {
            await missingType.ExecuteAsync(http);
            return;
        }

        // Commands call the node back at the address of their request.
        (http.Request.Scheme, http.Connection.LocalPort) = (_address.Scheme, _address.Port);
        if (!_address.IsLoopback && IPAddress.TryParse(_address.DnsSafeHost, out var ip) && ip.GetAddressBytes().Any(part => part != 0)) http.Connection.LocalIpAddress = ip;
        await using var scope = host.Services.CreateAsyncScope();
        (http.RequestServices, http.Request.Headers.Authorization) = (scope.ServiceProvider, _authorization);
        await api(http);
    }

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        List<string> errors = [.. _options.Errors];
        var settings = NodeSettings.Load(_options.ToSettings(), errors);
        if (settings is not null) errors.AddRange(Preflight.ErrorsOf(settings.Options));
        var declared = DeclaredType.ReadAll(_options.BucketTypes, errors);
        if (settings is null || errors.Count > 0)
            throw new OptionsValidationException(Options.DefaultName, typeof(GossipClusterOptions), errors.Select(SettingSpelling.Of));

        Offline.Storage.NativeSqlite.Load("e_sqlite3");
        StartHistory.Add(settings.Options.Data, DateTimeOffset.UtcNow);
        RequestDelegate? api = null;
        _host = NodeHost.Build(settings, _exit, new Embedder(_loggers, pipeline => api = pipeline));
        _host.Lifetime.ApplicationStopping.Register(StopApplicationOnFailure);
        await _host.StartAsync(cancellationToken);
        (_address, _authorization) = (new Uri(_host.Urls.First()), settings.NeedsTokens ? $"Bearer {AdminToken.Of(settings.Secret)[0]}" : null);
        var directory = _host.Services.GetRequiredService<ClusterDirectory>();
        var unique = _host.Services.GetRequiredService<Actors.Store.UniqueDeclarations>();
        var creation = new TypeCreation(new DeclaredTypes(declared, directory, unique, _log), directory);
        _creation = creation;
        _api = api;
        if (!settings.NeedsTokens) SayNoSecret(_address);

        var store = _host.Services.GetRequiredService<IStore>();
        var since = TimeProvider.System.GetTimestamp();
        while (!(store.Status.IsReady && creation.HasTried) && TimeProvider.System.GetElapsedTime(since) < _options.StartTimeout)
            await Task.Delay(PollInterval, cancellationToken);
        if (store.Status.IsReady) SayReady(settings.Options.Name, _address);
        else SayNotReady(SettingSpelling.Of(store.Status.RecoveryProgress));
    }

    /// <summary>Has its own time limit: the node must hand off and close its storage even if the application has used up the host's.</summary>
    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        _api = null;
        if (Interlocked.Exchange(ref _creation, null) is { } creation) await creation.DisposeAsync();
        await using var host = Interlocked.Exchange(ref _host, null);
        if (host is not null) await host.StopAsync(CancellationToken.None);
    }

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var readiness = await Client.ReadinessAsync(cancellationToken);
        return readiness.IsReady && _creation is { } creation
            ? creation.Types.HealthOf(readiness.Sentence)
            : new HealthCheckResult(context.Registration.FailureStatus, readiness.Sentence);
    }

    public async ValueTask DisposeAsync()
    {
        await StoppedAsync(CancellationToken.None);
        Client.Dispose();
    }

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>As a standalone node, the process ends if the node cannot continue, so that its service manager restarts it.</summary>
    private void StopApplicationOnFailure()
    {
        if (_host is null) return;
        Environment.ExitCode = _exit.Value;
        _application.StopApplication();
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The node {Name} is ready. Its address for the gossip command is {Address}")]
    private partial void SayReady(string name, Uri address);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Every program that reaches {Address} can read and change all data. In production, set GossipCluster:ClusterSecret")]
    private partial void SayNoSecret(Uri address);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The application starts although its node is not ready: {Reason}")]
    private partial void SayNotReady(string reason);
}
