using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Redis;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests;

/// <summary>Lets the clients of scenarios and stories send Redis commands.</summary>
internal static class CommandShortcuts
{
    /// <summary>A client sends a Redis command, without its key.</summary>
    public static ClientOp Command(this Scenario scenario, SimNode client, Key key, string command, int r = 2)
    {
        var words = command.Split(' ');
        var run = new RunCommands([Operation.Utf8(words)], KeyCommand.All[words[0]].Use == KeyUse.Read, r, Seed: 1);
        var forever = new TimeToLive(TimeToLive.Never);
        return scenario.World.Write(client, key, DataType.Map, run, timeout: Scenario.Timeout, timeToLive: forever);
    }

    /// <summary>Sends commands, and waits for the reply.</summary>
    public static Call Run(
        this Story story, SimNode node, string commands, Deciding deciding = Deciding.Always, WriteQuorum? quorum = null) =>
        story.Await(new Call(story.World, "key", commands, deciding).SendTo(node, quorum));

    /// <summary>Sends commands, and waits as long as they take without a fault.</summary>
    public static Call Begin(this Story story, SimNode node, string commands)
    {
        var call = new Call(story.World, "key", commands, Deciding.Always).SendTo(node);
        story.Wait(.1);
        return call;
    }

    public static Call Await(this Story story, Call call)
    {
        story.World.AdvanceUntil(() => call.Reply is not null);
        return call;
    }
}
