using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Storage.Service;
using GossipCluster.Actors.Testing;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Logging;
using GossipCluster.Node.Network;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;
using GossipCluster.Node.Testing;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace GossipCluster.Node;

/// <summary>Owns the node's ActorSystem: starts it, stops it in order and, if membership requests it, replaces it within the same process.</summary>
/// <remarks>
/// <code>
///   process:      HTTP, NodeStore, ClusterDirectory            one for the whole process; between two ActorSystems, requests get 503 with Retry-After
///   incarnation:  host of Akka.Hosting: ActorSystem, actors    stopped like at the end of the process; the next one recovers from disk
/// </code>
/// Each incarnation has its own small host, because Akka.Hosting binds an ActorSystem to a host. If an ActorSystem ends by itself, the process ends too.
/// </remarks>
internal sealed partial class NodeRuntime : IHostedService, IAsyncDisposable
{
    private static readonly Meter Meter = new("GossipCluster.Membership");
    private static long _restarts;

    static NodeRuntime() => Meter.CreateObservableCounter(
        "gossipcluster.membership.restarts", () => Interlocked.Read(ref _restarts), "{restart}", "Restarts of the ActorSystem that repaired a split of Akka.Cluster.");

    private readonly IServiceProvider _services;
    private readonly NodeSettings _settings;
    private readonly Uri _http;
    private readonly IHostApplicationLifetime _process;
    private readonly ILogger _log;
    private readonly LinkIdentity? _identity;
    private readonly ConcurrentDictionary<string, bool> _refusedSeeds = new(StringComparer.Ordinal);
    private readonly SemaphoreSlim _turn = new(1, 1);
    private Incarnation? _incarnation;
    private MembershipHistory _history = MembershipHistory.None;
    private int? _port;
    private bool _isStopping;

    /// <summary>Creates the runtime without starting an ActorSystem.</summary>
    /// <param name="services">The services of the process.</param>
    /// <param name="http">The address at which the node serves HTTP.</param>
    public NodeRuntime(IServiceProvider services, Uri http)
    {
        (_services, _http) = (services, http);
        NodeTelemetry.Begin();
        Redis.RedisLimits.Publish();
        _settings = services.GetRequiredService<NodeSettings>();
        _process = services.GetRequiredService<IHostApplicationLifetime>();
        _log = services.GetRequiredService<ILogger<NodeRuntime>>();

        // Without a secret there is nothing that a node could prove, and only nodes on this machine connect.
        if (!_settings.Secret.IsPublic) _identity = new LinkIdentity(_settings.Secret, services.GetRequiredService<ILoggerFactory>().CreateLogger("gossip/links")) { Refused = SeedRefused };
    }

    /// <summary>The current ActorSystem; null between two of them.</summary>
    public ActorSystem? System => _incarnation?.System;

    /// <summary>How many times the ActorSystem was replaced in this process.</summary>
    public int RestartCount { get; private set; }

    /// <summary>Returns at once. HTTP is served while the actors start, and other members handle the requests until then.</summary>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        _ = Task.Run(BeginFirstAsync, CancellationToken.None);
        _ = RehearseAsync();
        return Task.CompletedTask;
    }

    /// <summary>Runs beside the start of the ActorSystem, which takes longer. Nothing waits for it.</summary>
    private async Task RehearseAsync()
    {
        try
        {
            await Rehearsal.RunOnceAsync();
        }
        catch (Exception error)
        {
            SayNotRehearsed(_log, error);
        }
    }

    /// <summary>Starts the first ActorSystem. This cannot be cancelled: <see cref="StopAsync"/> stops an ActorSystem in order once it has started.</summary>
    private async Task BeginFirstAsync()
    {
        await _turn.WaitAsync();
        try
        {
            if (!_isStopping) await BeginAsync(CancellationToken.None);
        }
        catch (Exception error)
        {
            EndProcess(error);
        }
        finally
        {
            _turn.Release();
        }
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        // A separate time limit: the storage must be closed in order even if other services have used up the host's time.
        using var patience = new CancellationTokenSource(NodeHost.StopTimeoutOf(_settings));
        _isStopping = true;
        await _turn.WaitAsync(patience.Token);
        try
        {
            await EndAsync(NodeComposition.Stopping, isForGood: true, patience.Token);
        }
        finally
        {
            _turn.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_incarnation is { } incarnation) await incarnation.DisposeAsync();
        _turn.Dispose();
    }

    /// <summary>Replaces the ActorSystem. Actors call this; it returns at once. If the restart fails, the process ends and its service manager restarts it.</summary>
    public void Restart(RestartWanted wanted) => _ = Task.Run(() => RestartAsync(wanted));

    private async Task RestartAsync(RestartWanted wanted)
    {
        try
        {
            await _turn.WaitAsync();
            try
            {
                if (_isStopping) return;
                var since = TimeProvider.System.GetTimestamp();
                SayRestarting(_log, wanted.Sentence);
                await EndAsync(wanted.Sentence, isForGood: false, CancellationToken.None);
                _history = new MembershipHistory(TimeProvider.System.GetTimestamp(), wanted.JoinFirst);
                RestartCount++;
                Interlocked.Increment(ref _restarts);
                if (_isStopping) return;
                await BeginAsync(CancellationToken.None);
                var took = TimeProvider.System.GetElapsedTime(since);
                SayRestarted(_log, took);
            }
            finally
            {
                _turn.Release();
            }
        }
        catch (Exception error) when (!_isStopping)
        {
            EndProcess(error);
        }
    }

    private void EndProcess(Exception error)
    {
        if (error.GetBaseException() is ConfigurationException wrong) SayWrongSetting(_log, wrong.Message);
        else SayFailed(_log, error);
        _services.GetRequiredService<ExitCode>().Value = ExitCode.Failed;
        _process.StopApplication();
    }

    private async Task BeginAsync(CancellationToken cancel)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.Replace(ServiceDescriptor.Singleton<IHostLifetime, NoLifetime>());
        builder.Services.AddSingleton<ILoggerFactory>(new QuietLoggerFactory(_services.GetRequiredService<ILoggerFactory>()));
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = NodeHost.StopTimeoutOf(_settings));
        var incarnation = new Incarnation();
        builder.Services.AddAkka(NodeHost.SystemName, (akka, _) => Bounded(akka)
            .AddSetup(new TransportSetup(_identity, _log) { Dev = _services.GetService<DevFileWatcher>(), Faults = _services.GetService<LinkFaults>() })
            .AddSetup(StorageConfig.Setup(_settings.Storage))
            .AddHocon(AkkaConfig(), HoconAddMode.Replace)
            .ConfigureLoggers(loggers =>
            {
                loggers.ClearLoggers();
                loggers.AddLoggerFactory();
            })
            .WithActors(async (system, _, _) =>
            {
                incarnation.System = system;
                if (_services.GetService<LinkFaults>() is { } faults) await faults.BeginAsync(system);
                incarnation.Root = NodeComposition.Start(system, _services, LocalNodeOf(system), _history, incarnation);
                incarnation.Hold = ShutdownHold.On(system);
            }));
        incarnation.Host = builder.Build();
        await incarnation.Host.StartAsync(cancel);

        // Akka.Hosting logs the failure and stops this host, without an exception here.
        if (incarnation.Hold is null) throw new InvalidOperationException("The ActorSystem did not start. The cause is in the log above.");
        _incarnation = incarnation;
        _port = Akka.Cluster.Cluster.Get(incarnation.System).SelfAddress.Port;
        _ = EndWithAsync(incarnation);
    }

    private async Task EndAsync(string sentence, bool isForGood, CancellationToken cancel)
    {
        if (_incarnation is not { } incarnation) return;
        (incarnation.StopSentence, incarnation.HandsOff) = (sentence, isForGood);
        incarnation.IsEnding = true;
        incarnation.Hold?.Release();
        await incarnation.Host.StopAsync(cancel);
        await incarnation.System.WhenTerminated.WaitAsync(NodeHost.StopTimeoutOf(_settings), cancel);
        _services.GetRequiredService<ClusterDirectory>().Detach();
        _incarnation = null;
        await incarnation.DisposeAsync();
    }

    /// <summary>Ends the process if the actors stop without being told to, so that the service manager restarts it.</summary>
    private async Task EndWithAsync(Incarnation incarnation)
    {
        await Task.WhenAny(incarnation.System.WhenTerminated, incarnation.Root.WatchAsync());
        if (incarnation.IsEnding) return;
        SayEnded(_log);
        _services.GetRequiredService<ExitCode>().Value = ExitCode.Failed;
        _process.StopApplication();
    }

    /// <summary>A node that knows no cluster cannot join one if all of its seeds have another secret. The same start would fail again.</summary>
    private void SeedRefused(string address)
    {
        _refusedSeeds[address] = true;
        if (!_settings.Options.Seeds.All(seed => seed == _settings.Options.Remote || _refusedSeeds.ContainsKey(seed))) return;
        if (_services.GetRequiredService<ClusterDirectory>().Table.Find(MetadataName.Cluster) is not null) return;
        _incarnation?.System.EventStream.Publish(new MetadataProtocol.ClusterMismatch(
            $"All seeds have another cluster secret ({string.Join(", ", _refusedSeeds.Keys)}). Set GOSSIPCLUSTER__CLUSTER_SECRET to the secret of the cluster."));
    }

    /// <summary>In tests of full disks, limits the size of the log file.</summary>
    private AkkaConfigurationBuilder Bounded(AkkaConfigurationBuilder akka) =>
        _settings.Testing.LogPagesMax is > 0 and var pages ? akka.AddSetup(SmallLog.Of(pages)) : akka;

    /// <summary>A port that was chosen at the first start is kept, so that other nodes still find this node.</summary>
    private Config AkkaConfig()
    {
        var config = NodeHost.AkkaConfig(_settings);
        _ = HostPort.TryParse(_settings.Options.Remote, out var remote);
        return _port is { } port && remote.Port == 0 ? ConfigurationFactory.ParseString($"akka.remote.dot-netty.tcp {{ port = {port}, public-port = {port} }}").WithFallback(config) : config;
    }

    private LocalNode LocalNodeOf(ActorSystem system)
    {
        var options = _settings.Options;
        var self = Akka.Cluster.Cluster.Get(system).SelfUniqueAddress;
        return new LocalNode(
            NodeName.Of(options.Name),
            new ClusterIdentity(options.ClusterName, options.PartitionsOfNewCluster),
            self.Address,
            self.Uid,
            _http.GetLeftPart(UriPartial.Authority),
            typeof(NodeHost).Assembly.GetName().Version?.ToString(3) ?? "0.0.0")
        {
            AdoptsPartitions = options.Partitions == 0,
            Weight = options.Weight,
            Zone = options.Zone,
            Region = options.Region,
            Capabilities = _settings.Testing.Capabilities,
            Seeds = [.. options.Seeds.Select(seed => AddressOf(seed, self.Address))],
            SeedsToForm = options.SeedsToForm,
        };
    }

    /// <summary>The address of a seed, with the protocol of this node.</summary>
    private static Address AddressOf(string seed, Address self)
    {
        _ = HostPort.TryParse(seed, out var address);
        return new Address(self.Protocol, self.System, address.Host, address.Port);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The node restarts its ActorSystem within this process: {Sentence} You do not have to do anything. If this happens often, check the network between the nodes")]
    private static partial void SayRestarting(ILogger log, string sentence);

    [LoggerMessage(Level = LogLevel.Information, Message = "The new ActorSystem started after {Took}. The node now reads its data from disk")]
    private static partial void SayRestarted(ILogger log, TimeSpan took);

    [LoggerMessage(Level = LogLevel.Critical, Message = "The node's actors stopped and cannot restart. The process exits with code 1: start it again. The cause is in the log above.")]
    private static partial void SayEnded(ILogger log);

    [LoggerMessage(Level = LogLevel.Critical, Message = "The ActorSystem could not be started. The process exits with code 1")]
    private static partial void SayFailed(ILogger log, Exception error);

    [LoggerMessage(Level = LogLevel.Critical, Message = "Akka.NET refuses a setting, and the process exits with code 1: {Reason}")]
    private static partial void SayWrongSetting(ILogger log, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The warm-up failed, so the first requests may be slow. Please report this error with its stack trace")]
    private static partial void SayNotRehearsed(ILogger log, Exception error);

    /// <summary>One ActorSystem and its host.</summary>
    internal sealed class Incarnation : IAsyncDisposable
    {
        public IHost Host { get; set; } = null!;

        public ActorSystem System { get; set; } = null!;

        /// <summary>The root of the node's actors.</summary>
        public IActorRef Root { get; set; } = ActorRefs.Nobody;

        /// <summary>Null until the ActorSystem has started.</summary>
        public ShutdownHold? Hold { get; set; }

        /// <summary>The error message for requests while it stops.</summary>
        public string StopSentence { get; set; } = NodeComposition.Stopping;

        /// <summary>Whether it waits at the end until other nodes have its data. This is not needed if the next incarnation continues at once with the same disk.</summary>
        public bool HandsOff { get; set; } = true;

        public bool IsEnding { get; set; }

        public async ValueTask DisposeAsync()
        {
            if (Host is IAsyncDisposable host) await host.DisposeAsync();
        }
    }
}
