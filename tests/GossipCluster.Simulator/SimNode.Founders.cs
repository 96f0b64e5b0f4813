using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Voters;
using GossipCluster.Core.Wire;

namespace GossipCluster.Simulation.Tests;

/// <content>The second replica, if the plan <see cref="SimPlan.HasFounders"/>. It holds no keys, so no oracle watches it.</content>
internal sealed partial class SimNode
{
    private static readonly ReplicaAddress Founders = new(Founding.FoundersN, Partition: 0);

    /// <summary>False until the node has heard of the bucket types with the n_val of the plan.</summary>
    public bool KnowsTypes { get; private set; } = !world.Plan.HasFounders;

    private int[] NVals => !world.Plan.HasFounders ? [world.Plan.N] : KnowsTypes ? [Founders.N, world.Plan.N] : [Founders.N];

    public void LearnTypes()
    {
        world.Trace($"{Name} learns of the n_val {world.Plan.N}");
        KnowsTypes = true;
        See(View);
    }

    private bool IsOfFounders(ReplicaAddress replica) => world.Plan.HasFounders && replica == Founders;

    private IEnumerable<KeyValuePair<ReplicaAddress, Replica>> RecoverFounders() =>
        world.Plan.HasFounders ? [KeyValuePair.Create(Founders, Disk.Recover(Disk.FoundersLog, world.Plan.Replica))] : [];

    private void SendOfFounders(NodeName to, PeerMessage message)
    {
        var (sent, bytes) = Encoded(message, PeerMessageWire.Write, PeerMessageWire.TryRead);
        world.Net.Send(new SimMessage(Name, to, sent, node => node.Do(shard => shard.Receive(Name, Founders, sent, bytes))));
    }

    private void SendOfFounders(NodeName to, CallMessage message)
    {
        var incarnation = world.Node(to).Incarnation;
        var sent = Encoded(message, CoordinationWire.Write, CoordinationWire.TryRead).Message;
        world.Net.Send(new SimMessage(Name, to, sent, node =>
        {
            if (node.Incarnation == incarnation) node.Do(shard => shard.Receive(Name, Founders, sent, TimeSpan.Zero, null));
        }));
    }

    private void PersistOfFounders(Batch batch)
    {
        var incarnation = Incarnation;
        world.After(WriteTime(), () =>
        {
            if (Incarnation != incarnation || DiskFault == DiskFault.Hangs) return;
            if (DiskFault == DiskFault.RefusesWrites || world.WritesFail())
            {
                Do(shard => shard.Lost(Founders));
                return;
            }

            Disk.FoundersLog.Add([.. batch.Records]);
            foreach (var record in batch.Records) TraceVoters(record, "founders");
            Do(shard => shard.Durable(Founders, batch, 0));
        });
    }
}
