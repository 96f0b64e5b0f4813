using System.Collections;
using Akka.Actor;
using Akka.Event;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Settings;
using GossipCluster.Node.Tests.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace GossipCluster.Node.Tests;

/// <summary>Stops or suspends the actors of a node, one at a time.</summary>
[Slow]
[PartsMayFail]
public sealed class PartFaultSpec : IAsyncLifetime, IHttpNode
{
    // Usually 2 s are enough, but other tests may keep the machine busy.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(40);
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("gossip-parts");
    private readonly PortRange _ports = PortRange.Take();
    private ExitCode _exit = new();
    private WebApplication _node = null!;

    public Uri Address => new($"http://127.0.0.1:{_ports.First}");

    private ActorSystem System => _node.Services.GetRequiredService<NodeRuntime>().System!;

    private bool HasEnded => _node.Lifetime.ApplicationStopping.IsCancellationRequested;

    public async ValueTask InitializeAsync() => await StartNodeAsync();

    public async ValueTask DisposeAsync()
    {
        await StopNodeAsync();
        _ports.Dispose();
        _data.Delete(recursive: true);
    }

    [Theory]
    [InlineData("/user/gossip/links")]
    [InlineData("/user/gossip/shard-0")]
    [InlineData("/user/gossip/storage")]
    public Task A_node_recovers_after_one_of_its_parts_stops(string path) => StopAsync(path);

    [Fact]
    public async Task The_node_waits_for_storage_that_closes_slowly()
    {
        using var log = Inbox.Create(System);
        System.EventStream.Subscribe(log.Receiver, typeof(Error));
        var storage = (ActorRefWithCell)await System.ActorSelection("/user/gossip/storage").ResolveOne(Patience, TestContext.Current.CancellationToken);
        ((ActorCell)storage.Underlying).AttachChild(Props.Create<SlowToStop>(), isSystemService: false, "slow");

        await StopAsync("/user/gossip/shard-0");

        System.EventStream.Publish(new Error(null, "test", GetType(), "end"));
        while (await log.ReceiveAsync(Patience) is Error { LogSource: not "test" } error) Assert.Null(error.Cause);
    }

    [Fact]
    public async Task A_node_can_stop_while_its_parts_restart()
    {
        await StopActorAsync("/user/gossip/storage");

        await _node.StopAsync(CancellationToken.None).WaitAsync(Patience, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task A_node_recovers_after_any_of_its_actors_stops()
    {
        LongTests.Require();
        foreach (var path in _node.Services.GetRequiredService<Actors.Runtime.IRuntime>().Actors("/user/gossip", 9, 1000)!.Paths.Where(path => path != "/user/gossip"))
        {
            await StopAsync(path);

            // A node whose parts stop too often exits, so each actor gets a new node.
            await StopNodeAsync();
            await StartNodeAsync();
        }
    }

    [Theory]
    [InlineData("/user/gossip/shard-0")]
    [InlineData("/user/gossip/storage")]
    public async Task A_node_with_a_part_that_hangs_is_not_ready(string path)
    {
        var part = (IInternalActorRef)(await System.ActorSelection(path).Ask<ActorIdentity>(new Identify(null), Patience, TestContext.Current.CancellationToken)).Subject;

        part.Suspend();

        var answer = await this.GetAsync("/health/ready");
        Assert.Equal(503, answer.Status);
        Assert.Contains($"The part {part.Path.Name} of this node does not answer", answer.Body, StringComparison.Ordinal);
        part.Resume(null);
        await WorksAsync(Patience);
    }

    [Fact]
    public async Task The_process_fails_when_its_root_actor_stops()
    {
        await StopActorAsync("/user/gossip");

        await Eventually.TrueAsync(_ => Task.FromResult(HasEnded ? null : "The process still runs."), Patience, TestContext.Current.CancellationToken);
        Assert.Equal(ExitCode.Failed, _exit.Value);
        await _node.StopAsync(CancellationToken.None).WaitAsync(Patience, TestContext.Current.CancellationToken);
    }

    private async Task StartNodeAsync()
    {
        _exit = new ExitCode();
        string[] args = ["--name", "n1", "--http", Address.GetLeftPart(UriPartial.Authority), "--remote", "127.0.0.1:0", "--data", _data.FullName, "--profile", "local", "--partitions", "8"];
        List<string> errors = [];
        _node = NodeHost.Build(NodeCommand.Load(NodeCommand.Create((_, _) => Task.FromResult(0)).Parse(args), new Hashtable(), errors)!, _exit);
        Assert.Empty(errors);
        await _node.StartAsync(TestContext.Current.CancellationToken);
        await WorksAsync(TimeSpan.FromSeconds(60));
    }

    private async Task StopNodeAsync()
    {
        await _node.StopAsync(CancellationToken.None);
        await _node.DisposeAsync();
    }

    private async Task StopAsync(string path)
    {
        await StopActorAsync(path);
        await WorksAsync(Patience);
    }

    private async Task StopActorAsync(string path)
    {
        // An actor with a number in its name may have another number by now.
        if (await System.ActorSelection(path).Ask<ActorIdentity>(new Identify(null), Patience) is not { Subject: { } actor }) return;
        ((IInternalActorRef)actor).Stop();
        Assert.True(await actor.WatchAsync(TestContext.Current.CancellationToken));
    }

    private async Task WorksAsync(TimeSpan within) => await Eventually.TrueAsync(
        async _ =>
        {
            Assert.False(HasEnded);
            var written = await this.PostAsync("/types/counters/buckets/b/datatypes/k", "1");
            var ready = await this.GetAsync("/health/ready");
            return (written.Status, ready.Status) is (< 300, 200) ? null : $"{written.Body} {ready.Body}";
        },
        within,
        TestContext.Current.CancellationToken);

    /// <summary>Takes longer to stop than the node waits before it restarts its parts.</summary>
    private sealed class SlowToStop : ReceiveActor
    {
        protected override void PostStop() => Thread.Sleep(TimeSpan.FromSeconds(2));
    }
}
