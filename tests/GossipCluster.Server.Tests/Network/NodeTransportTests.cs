using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using GossipCluster.Actors.Configuration;
using GossipCluster.Actors.Links;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Network;
using GossipCluster.Node.Security;
using Microsoft.Extensions.Logging.Abstractions;

namespace GossipCluster.Node.Tests.Network;

/// <summary>Real ActorSystems that reach each other over <see cref="NodeTransport"/>.</summary>
public sealed class NodeTransportTests : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly string Secret = ClusterSecret.Create();
    private readonly List<ActorSystem> _systems = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        foreach (var system in _systems) await system.Terminate();
    }

    [Slow]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Two_nodes_that_connect_at_the_same_moment_reach_each_other_at_once(bool isEncrypted)
    {
        var one = Start(isEncrypted ? Secret : null);
        for (var round = 0; round < 20; round++)
        {
            var other = Start(isEncrypted ? Secret : null);

            // The handshake timeout is 30 s, so a lost message would show.
            var answers = await Task.WhenAll(AskAsync(one, other, "a", TimeSpan.FromSeconds(10)), AskAsync(other, one, "b", TimeSpan.FromSeconds(10)));
            Assert.Equal(["a", "b"], answers);
            await other.Terminate();
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Messages_of_every_size_arrive_in_order(bool isEncrypted)
    {
        var secret = isEncrypted ? Secret : null;
        var (one, other) = (Start(secret), Start(secret));
        foreach (var length in (int[])[0, 1, 1_000, 65_535, 65_536, 400_000])
        {
            var text = new string('x', length);
            Assert.Equal(text, await AskAsync(one, other, text, Patience));
        }

        var answers = await Task.WhenAll(Enumerable.Range(0, 2_000).Select(number => AskAsync(one, other, $"{number}", Patience)));
        Assert.Equal(Enumerable.Range(0, 2_000).Select(number => $"{number}"), answers);
    }

    [Fact]
    public async Task A_node_with_another_secret_gets_no_answer_and_is_reported()
    {
        var (one, stranger) = (Start(Secret), Start(ClusterSecret.Create(), out var refused));
        await Assert.ThrowsAnyAsync<Exception>(() => AskAsync(stranger, one, "hello", TimeSpan.FromSeconds(2)));
        var address = AddressOf(one);
        var expected = $"{address.Host}:{address.Port}";
        await Eventually.EqualAsync(true, _ => Task.FromResult(refused.Contains(expected)), TimeSpan.FromSeconds(60), Cancel);
    }

    [Fact]
    public async Task Connections_that_send_nothing_or_anything_do_not_keep_other_addresses_out()
    {
        Platform.RequireLinux("a second loopback address");
        var (one, other) = (Start(Secret), Start(Secret));
        var address = AddressOf(one);
        var strangers = new List<TcpClient>();
        for (var number = 0; number < 200; number++)
        {
            var stranger = new TcpClient(new IPEndPoint(IPAddress.Parse("127.0.0.2"), 0));
            await stranger.ConnectAsync(address.Host!, address.Port!.Value, Cancel);
            strangers.Add(stranger);
            try
            {
                if (number % 2 == 0) await stranger.GetStream().WriteAsync("GET / HTTP/1.1\r\n\r\n"u8.ToArray(), Cancel);
            }
            catch (IOException)
            {
                // The node has closed the connection already.
            }
        }

        Assert.Equal("hello", await AskAsync(other, one, "hello", Patience));
        foreach (var stranger in strangers) stranger.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_connection_that_was_cut_is_made_again(bool isEncrypted)
    {
        var secret = isEncrypted ? Secret : null;
        var (one, other) = (Start(secret), Start(secret));
        Assert.Equal("a", await AskAsync(one, other, "a", Patience));
        var address = AddressOf(other);
        await other.Terminate();

        var again = Start(secret, port: address.Port!.Value);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        patience.CancelAfter(Patience);
        for (var answer = string.Empty; answer != "b";)
        {
            patience.Token.ThrowIfCancellationRequested();
            try
            {
                answer = await AskAsync(one, again, "b", TimeSpan.FromSeconds(1));
            }
            catch (AskTimeoutException)
            {
                // Akka waits before it connects to an address that failed.
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_direct_connection_carries_frames_in_both_directions_and_reports_its_end(bool isEncrypted)
    {
        var (one, other) = (Start(isEncrypted ? Secret : null), Start(isEncrypted ? Secret : null));
        using Inbox here = LinksOf(one), there = LinksOf(other);

        FramesOf(one).Connect(AddressOf(other).ToString());
        var (opened, accepted) = ((await NextAsync<IFrameTransport.Opened>(here)).Connection, (await NextAsync<IFrameTransport.Opened>(there)).Connection);

        Assert.Equal((AddressOf(other).ToString(), AddressOf(one).ToString()), (opened.Address, accepted.Address));
        foreach (var frame in new[] { 2, 4_096, 1 << 20 }.Select(System.Security.Cryptography.RandomNumberGenerator.GetBytes))
        {
            opened.Send(frame);
            accepted.Send((await NextAsync<IFrameTransport.Received>(there)).Frame.Memory.Span);
            Assert.Equal(frame, (await NextAsync<IFrameTransport.Received>(here)).Frame.Memory.ToArray());
        }

        accepted.Close();
        await NextAsync<IFrameTransport.Closed>(here);
        await NextAsync<IFrameTransport.Closed>(there);
    }

    [Theory]
    [InlineData(true, true, "127.0.0.1", true)]
    [InlineData(false, true, "127.0.0.1", false)]
    [InlineData(true, false, "127.0.0.1", false)]
    [InlineData(true, true, "another-node", false)]
    public async Task A_direct_connection_needs_the_secret_and_the_right_address(bool usesTls, bool knowsSecret, string host, bool isGreeted)
    {
        var node = Start(Secret);
        using var links = LinksOf(node);
        using var socket = new TcpClient();
        await socket.ConnectAsync("127.0.0.1", AddressOf(node).Port!.Value, Cancel);
        await using Stream stream = usesTls ? new System.Net.Security.SslStream(socket.GetStream()) : socket.GetStream();
        var options = new LinkIdentity(ClusterSecret.TryParse(knowsSecret ? Secret : ClusterSecret.Create())!, NullLogger.Instance).ClientOptions("node");
        options.RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null;

        var greeting = System.Text.Encoding.UTF8.GetBytes($"\0frames 1 a:1 {host}:{AddressOf(node).Port}");
        var error = await Record.ExceptionAsync(async () =>
        {
            if (stream is System.Net.Security.SslStream tls) await tls.AuthenticateAsClientAsync(options, Cancel);
            await stream.WriteAsync((byte[])[.. BitConverter.GetBytes(greeting.Length), .. greeting], Cancel);
            await stream.ReadExactlyAsync(new byte[14], Cancel);
        });

        Assert.True(isGreeted ? error is null : error is IOException, error?.ToString());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Both_kinds_of_connection_get_through_a_network_that_is_slow_to_open_them(bool isEncrypted)
    {
        LongTests.Require();
        using var ports = PortRange.Take();
        await using var relay = ByteRelay.To("127.0.0.1", ports.First);
        relay.StartDelay = 1.5 * NodePort.BriefPatience;
        var secret = isEncrypted ? Secret : null;
        var (one, other) = (Start(secret), Start(secret, out _, ports.First, relay.Port));
        using Inbox here = LinksOf(one), there = LinksOf(other);

        FramesOf(one).Connect(AddressOf(other).ToString());

        Assert.Equal("a", await AskAsync(one, other, "a", Patience));
        await NextAsync<IFrameTransport.Opened>(here);
        Assert.False(FramesOf(one).IsAssociating(AddressOf(other).ToString()));
    }

    [Fact]
    public async Task An_attempt_that_hangs_does_not_hold_up_the_next_one()
    {
        LongTests.Require();
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var identity = new LinkIdentity(ClusterSecret.TryParse(Secret)!, NullLogger.Instance);
        var port = new NodePort(identity, messageBytesMax: 1024, TimeSpan.FromHours(1));

        var connecting = port.ConnectAsync(new("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port));
        using var hanging = await listener.AcceptTcpClientAsync(Cancel);
        using var next = await listener.AcceptTcpClientAsync(Cancel).AsTask().WaitAsync(Patience, Cancel);
        await using var tls = new System.Net.Security.SslStream(next.GetStream());
        await tls.AuthenticateAsServerAsync(identity.ServerOptions("node"), Cancel);

        (await connecting.WaitAsync(Patience, Cancel)).Abort();
    }

    private static FrameTransport FramesOf(ActorSystem system) => system.Settings.Setup.Get<TransportSetup>().Value.Frames!;

    private static Inbox LinksOf(ActorSystem system)
    {
        var inbox = Inbox.Create(system);
        FramesOf(system).Links = inbox.Receiver;
        return inbox;
    }

    private static async Task<T> NextAsync<T>(Inbox links) => Assert.IsType<T>(await links.ReceiveAsync(Patience));

    private static Address AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;

    private static Task<string> AskAsync(ActorSystem from, ActorSystem to, string text, TimeSpan patience) =>
        from.ActorSelection($"{AddressOf(to)}/user/echo").Ask<string>(text, patience, Cancel);

    private ActorSystem Start(string? secret, int port = 0) => Start(secret, out _, port);

    private ActorSystem Start(string? secret, out List<string> refused, int port = 0, int publicPort = 0)
    {
        var timeout = GossipHocon.Defaults("lan").GetString("akka.remote.dot-netty.tcp.connection-timeout");
        var config = ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              actor.provider = remote
              remote {
                retry-gate-closed-for = 100ms
                dot-netty.tcp.transport-class = "{{typeof(NodeTransport).AssemblyQualifiedName}}"
                dot-netty.tcp { hostname = 127.0.0.1, port = {{port}}, maximum-frame-size = 1MiB }
                dot-netty.tcp { public-port = {{publicPort}}, connection-timeout = {{timeout}} }
              }
            }
            """);
        var all = refused = [];
        var identity = secret is null ? null : new LinkIdentity(ClusterSecret.TryParse(secret)!, NullLogger.Instance) { Refused = address => { lock (all) all.Add(address); } };
        var system = ActorSystem.Create("s", ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config), new TransportSetup(identity, NullLogger.Instance)));
        system.ActorOf(Props.Create<Echo>(), "echo");
        _systems.Add(system);
        return system;
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo() => ReceiveAny(message => Sender.Tell(message));
    }
}
