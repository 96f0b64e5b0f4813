using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Node.Tests.Http.Cluster;

/// <summary>Returns the divergence that a test sets, for tests of the HTTP endpoints.</summary>
internal sealed class MemoryRepairs : IRepairs
{
    public NodeEntropy? Entropy { get; set; } = new("a", [], new RepairProgress(0, 0, 0, 1, 0, 0, 0), new HintProgress(false, 0, 0, 0));

    public ConvergenceReply? Convergence { get; set; } = new([new ReplicaConvergence("a", true, true)]);

    public List<string> Orders { get; } = [];

    public List<(TokenPlace Place, TimeSpan Wait)> Asked { get; } = [];

    public int? HintsLeft { get; set; } = 0;

    public ValueTask<NodeEntropy?> EntropyAsync(CancellationToken cancel) => ValueTask.FromResult(Entropy);

    public ValueTask<ConvergenceReply?> ConvergenceAsync(TokenPlace place, DotSet clock, TimeSpan wait)
    {
        Asked.Add((place, wait));
        return ValueTask.FromResult(Convergence);
    }

    public ValueTask<int?> HintsLeftAsync(TimeSpan wait, CancellationToken cancel) => ValueTask.FromResult(HintsLeft);

    public ValueTask<(DataValue? Value, DotSet Clock)?> CopyAsync(Key key, int n, CancellationToken cancel) => new((null, DotSet.Empty));

    public void SyncNow() => Orders.Add("sync");

    public void PauseHandoff(bool isPaused) => Orders.Add(isPaused ? "pause" : "resume");

    public void DropHints() => Orders.Add("drop");
}
