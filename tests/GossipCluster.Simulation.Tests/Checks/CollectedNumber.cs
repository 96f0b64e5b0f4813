namespace GossipCluster.Simulation.Tests.Checks;

/// <summary>A number that clients increment and collect. Increments are powers of four, so a value shows which ones count.</summary>
internal sealed class CollectedNumber
{
    // A double holds such sums exactly.
    private const int IncrementsMax = 26;

    private readonly List<ClientOp> _increments = [];

    public bool IsFull => _increments.Count == IncrementsMax;

    public long NextAmount => 1L << (2 * _increments.Count);

    /// <summary>Commands that reply with the number and reset it.</summary>
    public List<ClientOp> Resets { get; } = [];

    public void Add(ClientOp increment) => _increments.Add(increment);

    /// <summary>The sum of some of the increments.</summary>
    public long SumOf(Func<ClientOp, bool> counts) => _increments.Select((op, i) => counts(op) ? 1L << (2 * i) : 0).Sum();
}
