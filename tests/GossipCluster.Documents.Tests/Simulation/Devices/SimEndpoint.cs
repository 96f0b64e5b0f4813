using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Devices;
using static GossipCluster.Simulation.Tests.Devices.OfflinePromises;
using Protocol = GossipCluster.Offline.Protocol;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>The application's server. It passes requests to any node, and may refuse changes.</summary>
internal sealed class SimEndpoint(Simulation world, Random random, OfflinePlan plan)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly ChangeRefusal Forbidden = new("forbidden", "The application refuses this change.");

    // All labels have the same length, so none is the end of another.
    private int _lastLabel = 10_000;

    public Simulation World => world;

    public BucketHistory History { get; } = new(world);

    /// <summary>The changes of all devices.</summary>
    public Dictionary<(ulong Run, long Number), ModelChange> Changes { get; } = [];

    public int NextLabel() => ++_lastLabel;

    /// <summary>The device gets null for an error after which it tries again, and nothing if the node dies.</summary>
    public void Sync(Protocol.SyncRequest request, Action<DeviceReply?> answered)
    {
        var sync = Translation.ToCore(request, "user", Admit);
        if (plan.Mutant == OfflineMutant.NeverWakes && request.WaitSeconds > 0) return;

        var command = CommandOf(sync) with { Timeout = Timeout + sync.WaitTime };
        Send(command, reply => answered(reply is WriteReply.Written written ? ReplyTo(sync, written) : null));
    }

    public WriteCommand CommandOf(Operation operation, Key? key = null, DataType type = DataType.Document)
    {
        var quorum = new WriteQuorum(world.Plan.N, world.Plan.W, world.Plan.W, 0, 0);
        return new WriteCommand(key ?? History.Bucket, type, operation, quorum)
        {
            Timeout = Timeout, Deciding = Deciding.Always, TimeToLive = null,
        };
    }

    public void Send(WriteCommand command, Action<WriteReply>? answered = null, SimNode? to = null)
    {
        var nodes = world.Nodes.Where(node => node is { IsAlive: true, KnowsTypes: true }).ToList();
        if (nodes.Count == 0) return;

        var node = to ?? nodes[random.Next(nodes.Count)];
        var address = new ReplicaAddress(world.Plan.N, 0);
        node.Do(shard => shard.Write(new LaterReply(world, answered), command, address, trace: null));
    }

    /// <summary>Sends a command while no node fails, and waits for its reply.</summary>
    public WriteReply Await(WriteCommand command)
    {
        WriteReply? result = null;
        Send(command, reply => result = reply);
        world.AdvanceUntil(() => result is not null);
        return result!;
    }

    private static DeviceRun WithForbidden(DeviceRun run, SyncDevice sync)
    {
        var forbidden = sync.Changes.Where(change => change.Run == run.Id && change.Refusal == Forbidden).Select(change => change.Number);
        return run with { Refused = [.. run.Refused, .. forbidden.Select(number => new RefusedSpan(number, number, Forbidden, 0))] };
    }

    private DeviceReply ReplyTo(SyncDevice sync, WriteReply.Written written)
    {
        var reply = (DeviceReply)written.Result!;
        if (plan.Mutant == OfflineMutant.DeletesNotSent)
            return reply with { Ranges = [.. reply.Ranges.Select(answer => answer with { Gone = [] })] };
        if (plan.Mutant != OfflineMutant.RefusalBypassesMark || reply.Outcomes is not { } outcomes) return reply;

        return reply with { Outcomes = outcomes with { Runs = [.. outcomes.Runs.Select(run => WithForbidden(run, sync))] } };
    }

    private DeviceChange Admit(Protocol.SentChange sent)
    {
        var change = Changes[(sent.Run, sent.Number)];
        var isForbidden = random.NextDouble() < plan.Forbids;
        change.WasForbidden |= isForbidden;
        world.Reach(isForbidden ? ForbiddenTooLate : SentAgain, change.AppliedAt <= History.Moment);

        var refusal = isForbidden ? Forbidden : null;
        if (sent.Refusal is { } own) refusal = new ChangeRefusal(own.Error, own.Message);
        var steps = refusal is null ? History.Traced(change, sent.Steps.Select(Translation.ToCore)) : [];
        return Translation.ToCore(sent, steps, refusal);
    }

    /// <summary>The receiver may send its next request at once, which a shard cannot take in the middle of an input.</summary>
    internal sealed class LaterReply(Simulation world, Action<WriteReply>? answered) : IReply<WriteReply>
    {
        public void Send(WriteReply reply) => world.After(TimeSpan.Zero, () => answered?.Invoke(reply));
    }
}
