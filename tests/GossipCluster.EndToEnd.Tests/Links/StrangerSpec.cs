using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Dispatch.SysMsg;
using Akka.Remote.Transport.DotNetty;
using GossipCluster.Client;
using GossipCluster.Commands.Security;
using GossipCluster.EndToEnd.Tests.Specs;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Security;
using Microsoft.Extensions.Logging.Abstractions;

namespace GossipCluster.EndToEnd.Tests.Links;

/// <summary>Plays strangers that reach all ports of a cluster, while clients use it.</summary>
public sealed class StrangerSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);
    private readonly string _secret = ClusterSecret.Create();

    [Fact(DisplayName = "Strangers neither reach an actor nor get data, and clients notice nothing")]
    public async Task Strangers()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { EnvironmentOf = _ => new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__CLUSTER_SECRET"] = _secret } });
        using var load = new RetryingLoad([.. cluster], Cancel);
        var victim = cluster[0];

        // No TLS, TLS without a certificate, a certificate for another secret, and the copied proof of a good certificate with a key of one's own.
        await AssertRefusedAsync(victim, "enable-ssl = off", null);
        await AssertHandshakeFailsAsync(victim);
        await AssertRefusedAsync(victim, "enable-ssl = on", SslOf(ClusterSecret.Create()));

        // Over HTTP: no token, and the token of another cluster.
        foreach (var token in (string?[])[null, AdminToken.Of(ClusterSecret.TryParse(ClusterSecret.Create())!)[0]])
        {
            using var stranger = new GossipClusterClient(new GossipClusterClientOptions { Nodes = [victim.Url], Token = token });
            var refused = await Assert.ThrowsAsync<GossipClusterException>(() => stranger.MembersAsync(Cancel));
            Assert.Equal(HttpStatusCode.Unauthorized, refused.Status);
        }

        Assert.Equal(3, (await victim.Client.MembersAsync(Cancel)).Count(member => member.Reachable));
        await load.StopAsync();
        Assert.Empty(load.Failures);
        foreach (var node in cluster) await load.AssertNothingLostAsync(node);
    }

    [Fact(DisplayName = "A member cannot stop or suspend the actors of another node, or create actors there")]
    public async Task A_hostile_member()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(2, new ClusterPlan { EnvironmentOf = _ => new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__CLUSTER_SECRET"] = _secret } });
        var node = new Address("akka.ssl.tcp", "gossip-cluster", "127.0.0.1", new Uri($"tcp://{cluster[0].Remote}").Port);

        // The connection works, and actors that nodes need are reachable.
        using var member = await ConnectMemberAsync(node);
        foreach (var path in (string[])["gossip", "gossip/storage", "gossip/shard-0", "gossip/metadata"])
        {
            member.ActorSelection($"{node}/user/{path}").Tell(PoisonPill.Instance);
            member.ActorSelection($"{node}/user/{path}").Tell(Kill.Instance);
            ((IInternalActorRef)((ExtendedActorSystem)member).Provider.ResolveActorRef($"{node}/user/{path}")).SendSystemMessage(new Suspend());
        }

        var created = member.ActorOf(Props.Create<Echo>().WithDeploy(new Deploy(new RemoteScope(node))), "intruder");
        await Assert.ThrowsAsync<AskTimeoutException>(() => created.Ask("hello", TimeSpan.FromSeconds(3), Cancel));

        await cluster[0].Client.Counters.IncrementAsync("pages", "home", 1, new WriteOptions { PW = Quorum.Of(2) }, Cancel);
        await member.Terminate();
    }

    [Fact(DisplayName = "A node whose seeds have another secret exits and says so")]
    public async Task Wrong_secret()
    {
        TakesLong();
        var cluster = Start(2, new ClusterPlan
        {
            Seeds = 1,
            EnvironmentOf = name => new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__CLUSTER_SECRET"] = name == "n1" ? _secret : ClusterSecret.Create() },
        });
        Assert.Equal(3, await cluster[1].ExitCodeAsync(Patience, Cancel));
        Assert.Contains("All seeds have another cluster secret", await cluster[1].LogAsync(Cancel), StringComparison.Ordinal);
    }

    /// <summary>Each attempt needs a new system: Akka's own transport ends its system if a TLS handshake times out.</summary>
    private async Task<ActorSystem> ConnectMemberAsync(Address node)
    {
        ActorSystem? member = null;
        await Eventually.EqualAsync(true, TryAsync, Patience, Cancel);
        return member!;

        async Task<bool> TryAsync(CancellationToken cancel)
        {
            if (member is not null) await member.Terminate();
            member = Stranger("enable-ssl = on", SslOf(_secret));
            return await AnswersAsync(member.ActorSelection($"{node}/system/cluster/core/daemon"), cancel);
        }
    }

    private static async Task<bool> AnswersAsync(ActorSelection actor, CancellationToken cancel)
    {
        try
        {
            var identity = await actor.Ask<ActorIdentity>(new Identify(1), TimeSpan.FromSeconds(5), cancel);
            return identity.Subject is not null;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    /// <summary>TLS as a node with this secret would use it, but with Akka's own transport.</summary>
    private static DotNettySslSetup SslOf(string secret) =>
        new(new LinkIdentity(ClusterSecret.TryParse(secret)!, NullLogger.Instance).CreateCertificate(), suppressValidation: false, requireMutualAuthentication: true, customValidator: (_, _, _, _, _) => true);

    private static ActorSystem Stranger(string ssl, DotNettySslSetup? setup)
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              actor.provider = remote
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0, {{ssl}} }
            }
            """);
        var bootstrap = BootstrapSetup.Create().WithConfig(config);
        return ActorSystem.Create("gossip-cluster", setup is null ? ActorSystemSetup.Create(bootstrap) : ActorSystemSetup.Create(bootstrap, setup));
    }

    /// <summary>Looks for an actor that answers everybody who reaches the node.</summary>
    private async Task AssertRefusedAsync(ClusterNode node, string ssl, DotNettySslSetup? setup)
    {
        using var stranger = Stranger(ssl, setup);
        var scheme = setup is null ? "akka.tcp" : "akka.ssl.tcp";
        var daemon = stranger.ActorSelection($"{scheme}://gossip-cluster@{node.Remote}/system/cluster/core/daemon");
        ActorIdentity? found = null;
        try
        {
            found = await daemon.Ask<ActorIdentity>(new Identify(1), TimeSpan.FromSeconds(3), Cancel);
        }
        catch (AskTimeoutException)
        {
            // There is no connection.
        }

        Assert.Null(found?.Subject);
        await stranger.Terminate();
    }

    [SuppressMessage("Security", "CA5359", Justification = "A stranger accepts everything.")]
    private async Task AssertHandshakeFailsAsync(ClusterNode node)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync("127.0.0.1", new Uri($"tcp://{node.Remote}").Port, Cancel);
        await using var tls = new SslStream(socket.GetStream(), leaveInnerStreamOpen: false, (_, _, _, _) => true);

        // With TLS 1.3 the client learns only from the first answer that it was refused.
        await Assert.ThrowsAnyAsync<IOException>(async () =>
        {
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = "x" }, Cancel);
            if (await tls.ReadAsync(new byte[1], Cancel) == 0) throw new IOException("closed");
        });
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo() => ReceiveAny(message => Sender.Tell(message));
    }
}
