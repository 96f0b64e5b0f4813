using GossipCluster.Core.Causality;

namespace GossipCluster.Redis.Atomic;

/// <summary>Names one blocking move. The move waits in its bucket, so that the request that brings an element also moves it.</summary>
/// <remarks>
/// Each command can be repeated. Its reply is an array with the result of the move, and empty while there is none. Each renewal of a
/// waiting move is a write. A blocking pop does not wait in the bucket: its node waits until the list has an element, and then pops. So no
/// element is removed for a node that has died.
/// </remarks>
/// <param name="Session">A name that only one waiting client has. Once its move has a result, the next move can use it.</param>
/// <param name="Number">Greater than that of the session's earlier moves.</param>
public readonly record struct PendingMove(long Session, long Number)
{
    /// <summary>How often the client's node sends <see cref="Placement"/> again.</summary>
    public static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(2);

    /// <summary>How long a move waits after its last <see cref="Placement"/>. This bounds the harm if its node restarts.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(5);

    /// <summary>A command that only reads, and can wait for the result.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Question => WordsOf(PendingMoveCommands.Ask);

    /// <summary>A command that ends the wait. If no element was moved, the result is "nothing".</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Withdrawal => WordsOf(PendingMoveCommands.Withdraw);

    /// <summary>A command that runs the move, or else lets it wait.</summary>
    /// <param name="node">The node of the client.</param>
    /// <param name="move">The words of <c>BLMOVE</c> or <c>BRPOPLPUSH</c>.</param>
    public IReadOnlyList<ReadOnlyMemory<byte>> Placement(NodeName node, IEnumerable<ReadOnlyMemory<byte>> move) =>
        [.. WordsOf(PendingMoveCommands.Place), RedisText.WordOf(node.Text), .. move];

    private ReadOnlyMemory<byte>[] WordsOf(string command) =>
        [RedisText.WordOf(command), RedisText.WordOf(Session), RedisText.WordOf(Number)];
}
