using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Atomic;

/// <summary>The result of an <see cref="AtomicBatch"/>: the state of the key after each operation that has asked for it.</summary>
public sealed record BatchResult : OperationResult
{
    internal static readonly Form<BatchResult> Form =
        RedisReplies.Form.As(states => new BatchResult(states.Items), result => result._states);

    // In the form in which receipts store them: a string for each state, a number, or nil.
    private readonly RedisReplies _states;

    internal BatchResult(IReadOnlyList<RedisReply> states) => _states = new RedisReplies(states);

    /// <inheritdoc/>
    public override long Size => _states.Size;

    internal override bool HasData => _states.HasData;

    /// <summary>One key for each operation. Its value is null if the key does not exist, or was not asked for.</summary>
    public IEnumerable<KeyReader> ReadKeys() => _states.Items.Select(Read);

    /// <summary>For each operation, the number that its <see cref="Numbering"/> has given; null for other operations.</summary>
    public IEnumerable<long?> ReadNumbers() => _states.Items.Select(reply => (reply as RedisReply.Whole)?.Value);

    internal override void Write(WireWriter writer) => Form.Write(writer, this);

    private static KeyReader Read(RedisReply reply)
    {
        var reader = new KeyReader();
        if (reply is RedisReply.Bulk state) reader.TryJoin(new Record(RecordKind.KeyStates, state.Bytes), DotSet.Empty, out _);
        return reader;
    }
}
