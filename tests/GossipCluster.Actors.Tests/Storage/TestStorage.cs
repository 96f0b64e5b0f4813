using System.Threading.Channels;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Storage.Service;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Actors.Tests.Storage;

/// <summary>The storage of one process, in its own actor system, and the messages that it sends.</summary>
internal sealed class TestStorage : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    // Set this variable to see the log. Without it, errors are only published.
    private static readonly string Logging = Environment.GetEnvironmentVariable("GOSSIPCLUSTER_TEST_LOG") is { } level
        ? $"loglevel = {level}"
        : "loglevel = ERROR, loggers = []";

    private readonly ActorSystem _system;

    private TestStorage(StorageOptions options, ActorSystemSetup setup, Func<StorageEngine, StorageEngine>? wrap)
    {
        var logging = ConfigurationFactory.ParseString($"akka {{ {Logging}, stdout-loglevel = OFF }}");
        var bootstrap = BootstrapSetup.Create().WithConfig(StorageConfig.Hocon(options).WithFallback(logging));
        _system = ActorSystem.Create("storage-test", setup.And(StorageConfig.Setup(options)).And(bootstrap));
        Disk = new Published<StorageProtocol.DiskState>(_system);
        Actor = _system.ActorOf(StorageActor.CreateProps(options, ReplicaOptions.Default, wrap), "storage");
        Self = NewReceiver(out var received);
        Received = received;
    }

    public IActorRef Actor { get; }

    public IActorRef Self { get; }

    public ChannelReader<object> Received { get; }

    /// <summary>The states of the disk, as published.</summary>
    public Published<StorageProtocol.DiskState> Disk { get; }

    public static TestStorage Start(StorageOptions options, Func<StorageEngine, StorageEngine>? wrap = null, params Setup[] setups) =>
        new(options, setups.Aggregate(ActorSystemSetup.Empty, (all, setup) => all.And(setup)), wrap);

    /// <summary>Starts, and reads everything back.</summary>
    public static async Task<(TestStorage Storage, StorageProtocol.Recovered Recovered)> StartAndRecover(StorageOptions options, params Setup[] setups)
    {
        var storage = Start(options, null, setups);
        return (storage, await storage.Recover());
    }

    public Task<StorageProtocol.Recovered> Recover() => Ask<StorageProtocol.Recovered>(StorageProtocol.Recover.Instance);

    public async Task<T> Ask<T>(object message)
    {
        Actor.Tell(message, Self);
        return await Expect<T>();
    }

    /// <summary>The next message of a type. Messages before it are dropped.</summary>
    public Task<T> Expect<T>() => Next<T>(Received);

    public static async Task<T> Next<T>(ChannelReader<object> received)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        deadline.CancelAfter(Patience);
        while (true)
        {
            object message;
            try
            {
                message = await received.ReadAsync(deadline.Token);
            }
            catch (OperationCanceledException late)
            {
                throw new TimeoutException($"No {typeof(T).Name} within {Patience.TotalSeconds} s.", late);
            }

            if (message is T wanted) return wanted;
            if (message is StorageProtocol.Damaged damaged) throw new InvalidOperationException(damaged.Sentence);
        }
    }

    /// <summary>From now on, <see cref="Received"/> also gets the states of the disk, as a shard does.</summary>
    public void FollowDisk() => _system.EventStream.Subscribe(Self, typeof(StorageProtocol.DiskState));

    /// <summary>Another receiver of messages.</summary>
    public IActorRef NewReceiver(out ChannelReader<object> received)
    {
        var channel = Channel.CreateUnbounded<object>();
        received = channel.Reader;
        return _system.ActorOf(Props.Create(() => new Receiver(channel.Writer)));
    }

    /// <summary>Writes what is pending, and stops.</summary>
    public async Task Close()
    {
        await Ask<StorageProtocol.Closed>(StorageProtocol.Close.Instance);
        await _system.Terminate();
    }

    /// <summary>Completes when the storage stops by itself.</summary>
    public Task Watch() => Actor.WatchAsync(TestContext.Current.CancellationToken);

    /// <summary>Collects the errors that actors log from now on.</summary>
    public Published<Akka.Event.Error> LogErrors() => new(_system);

    /// <summary>Stops without closing.</summary>
    public Task Kill() => _system.Terminate();

    public async ValueTask DisposeAsync() => await _system.Terminate();

    private sealed class Receiver : UntypedActor
    {
        private readonly ChannelWriter<object> _received;

        public Receiver(ChannelWriter<object> received) => _received = received;

        protected override void OnReceive(object message) => _received.TryWrite(message);
    }
}

/// <summary>Collects all published messages of one type.</summary>
internal sealed class Published<T>
{
    private readonly Channel<object> _received = Channel.CreateUnbounded<object>();

    public Published(ActorSystem system)
    {
        var received = _received;
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(received))), typeof(T));
    }

    public Task<T> Next() => TestStorage.Next<T>(_received.Reader);

    private sealed class Listener : UntypedActor
    {
        private readonly Channel<object> _received;

        public Listener(Channel<object> received) => _received = received;

        protected override void OnReceive(object message) => _received.Writer.TryWrite(message);
    }
}
