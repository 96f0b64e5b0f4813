using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Redis;

namespace GossipCluster.Core.Data.Atomic;

/// <summary>A blocking move that waits in its bucket, so that the request that brings an element also moves it.</summary>
/// <remarks>Each of its commands can be repeated. The reply is an array with the result of the move, and empty while there is none.</remarks>
/// <param name="Session">A name that only one waiting client has. Once its order has a result, the next order can use it.</param>
/// <param name="Number">Greater than that of the session's earlier orders.</param>
public readonly record struct MoveOrder(long Session, long Number)
{
    /// <summary>How often the client's node must place an order again. Otherwise it lapses.</summary>
    public static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(2);

    /// <summary>A command that only reads, and can wait for the result.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Question => WordsOf(OrderCommands.Ask);

    /// <summary>A command that ends the order. If it has not moved an element, its result is "nothing".</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Withdrawal => WordsOf(OrderCommands.Withdraw);

    /// <summary>A command that runs the move, or else lets it wait.</summary>
    /// <param name="node">The node of the client.</param>
    /// <param name="move">The words of <c>BLMOVE</c> or <c>BRPOPLPUSH</c>.</param>
    public IReadOnlyList<ReadOnlyMemory<byte>> Placement(NodeName node, IEnumerable<ReadOnlyMemory<byte>> move) =>
        [.. WordsOf(OrderCommands.Place), RedisText.WordOf(node.Text), .. move];

    private ReadOnlyMemory<byte>[] WordsOf(string command) =>
        [RedisText.WordOf(command), RedisText.WordOf(Session), RedisText.WordOf(Number)];
}
