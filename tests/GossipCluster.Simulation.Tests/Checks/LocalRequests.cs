using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Redis;

namespace GossipCluster.Simulation.Tests.Checks;

/// <summary>Checks that no request of a healthy region waits for another region, in the ring and the state that a run has left.</summary>
/// <remarks>
/// While a request runs, all new messages between regions are lost, and no failure detector notices. A request that needs one of them
/// fails, or waits until its patience ends. Before each request, any member writes the same key, so that changes are still on their way.
/// </remarks>
internal sealed class LocalRequests(Simulation world)
{
    private const int Requests = 6;

    // Less than the patience of any request.
    private static readonly TimeSpan LatencyMax = TimeSpan.FromMilliseconds(450);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly Key Set = Key.Of("sets", "local", "k");
    private static readonly Key Text = Key.Of("redis", "0", "local");

    private readonly Random _random = new(world.Plan.Seed);

    private int R => world.Plan.N - world.Plan.W + 1;

    public void Run()
    {
        for (var i = 0; i < Requests; i++)
        {
            var isRedis = _random.Next(2) == 0;
            _ = isRedis ? Command(AnyMember(), $"SET v{i}") : Write(AnyMember(), Operation.AddToSet($"e{i}"));
            world.Advance(world.Delay(2 * world.Plan.RegionDelay));

            var lost = world.Net.Hold(message => world.RegionOf(message.From) != world.RegionOf(message.To));
            var (node, deadline) = (AnyMember(), world.Now + LatencyMax);
            var reply = Start(node, isRedis);
            world.AdvanceUntil(() => reply() is not null || world.Now >= deadline);
            lost.Close();
            world.Checks.That(
                Promise.StaysLocal,
                reply() is WriteReply.Written or ReadReply.Found or ReadReply.NotFound
                    or WriteReply.Refused { Error.Problem: OperationProblem.NotPresent },
                $"a request at {node.Name} waited for another region: {reply()}");
        }
    }

    private Func<object?> Start(SimNode node, bool isRedis) => (isRedis, _random.Next(3)) switch
    {
        (true, 0) => Command(node, "GET", onlyReads: true),
        (true, _) => Command(node, "SET own"),
        (false, 0) => Write(node, Operation.AddToSet("own")),
        (false, 1) => Write(node, Operation.Delete.Instance),
        _ => Read(node),
    };

    private SimNode AnyMember() => world.Node(world.Rings[^1].Members[_random.Next(world.Rings[^1].Members.Length)].Name);

    private Func<object?> Write(SimNode node, Operation operation)
    {
        var op = world.Write(node, Set, DataType.Set, operation, timeout: Timeout);
        return () => op.Reply;
    }

    private Func<object?> Command(SimNode node, string command, bool onlyReads = false)
    {
        var commands = new RunCommands([Operation.Utf8(command.Split(' '))], onlyReads, R, Seed: 1);
        var op = world.Write(node, Text, DataType.Map, commands, timeout: Timeout, timeToLive: new TimeToLive(TimeToLive.Never));
        return () => op.Reply;
    }

    private Func<object?> Read(SimNode node)
    {
        var read = world.Read(node, Set, new ReadQuorum(world.Plan.N, R, 0), timeout: Timeout);
        return () => read.Reply;
    }
}
