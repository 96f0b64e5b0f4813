using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>Fetches the parts of one export, one after the other, while the node goes on working.</summary>
internal sealed class ExportReader(Simulation world, SimNode node) : IReply<ExportPart?>
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly Shard _shard = node.Shard;

    public List<ExportPart> Parts { get; } = [];

    /// <summary>True after the last part or a refusal.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>True if it has all parts, and none says that it may be torn.</summary>
    public bool ClaimsToBeWhole => Parts is [.., { Next: null }] && Parts.TrueForAll(part => !part.MayBeTorn);

    public void Begin() => node.Do(shard => shard.Parts.Exports.Begin(this, new ReplicaAddress(world.Plan.N, 0), []));

    public void Send(ExportPart? reply)
    {
        if (reply is not null) Parts.Add(reply);
        if (reply is { Next: { } next }) world.After(Pause, () => Continue(reply.Export, next));
        else HasEnded = true;
    }

    private void Continue(ulong export, int from)
    {
        if (node.IsAlive && node.Shard == _shard) node.Do(shard => shard.Parts.Exports.Continue(this, export, from));
        else HasEnded = true;
    }
}
