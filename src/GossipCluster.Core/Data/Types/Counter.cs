using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

public abstract partial record Operation
{
    /// <summary>Adds to a counter, or subtracts if negative. 0 only creates the counter.</summary>
    public sealed record Increment(long By) : Operation(DataType.Counter)
    {
        /// <inheritdoc/>
        public override bool IsRepeatable => false;

        internal override void Write(WireWriter writer) => writer.WriteSigned(By);

        /// <summary>Increases this replica's share of the counter and no other. An increment with an id stays an item of its own until it is settled.</summary>
        internal override Sliced<OperationError?> Stage(OperationStager stager)
        {
            var (ids, writer) = (stager.Ids, stager.Writer);
            if (ids.IsNoted())
            {
                using var noted = ids.Enter();
                var amount = new WireWriter(10);
                amount.WriteSigned(By);
                return ids.RefuseOther(amount.Written, payload => payload);
            }

            if (ids.Id is null || ids.HasMany) return StageShare(stager, By, isOwnItem: false);
            using (ids.Enter())
            {
                if (ids.IsDone()) return null;
            }

            writer.Payload.WriteSigned(By);
            ids.Add();
            return StageShare(stager, 0, isOwnItem: true);
        }

        private OperationError? StageShare(OperationStager stager, long more, bool isOwnItem)
        {
            var (cursor, writer, share, any, overflow) = (stager.Cursor, stager.Writer, 0L, false, false);
            using (cursor.Enter(ItemPath.Value))
            {
                foreach (ref readonly var item in cursor.Items)
                {
                    any |= !cursor.IsKept(item);
                    if (!cursor.IsOwnShare(item) || cursor.IsRemoved(item)) continue;
                    overflow |= !TryAdd(share, new WireReader(item.Payload).ReadSigned(), out share);
                }
            }

            overflow |= !TryAdd(share, more, out share);
            if (overflow)
            {
                return new OperationError(
                    OperationProblem.CounterOverflow,
                    $"Adding {By} would exceed the counter's 64 bits on this node. Nothing was added. Use smaller steps or another counter.",
                    DataType.Counter);
            }

            if (!stager.Increments.Take(ref share) && (isOwnItem || (more == 0 && any))) return null;
            using var value = cursor.Enter(ItemPath.Value);
            foreach (ref readonly var item in cursor.Items)
            {
                if (cursor.IsOwnShare(item)) writer.Supersede(item);
            }

            writer.Payload.WriteSigned(share);
            writer.Add();
            return null;
        }

        internal static bool TryAdd(long left, long right, out long sum)
        {
            sum = unchecked(left + right);
            return ((left ^ sum) & (right ^ sum)) >= 0;
        }
    }
}

/// <summary>Moves increments with ids into the share of this replica, once they are settled.</summary>
/// <remarks>If several nodes applied an increment, only the one with the least dot adds it. All are known, because it is settled.</remarks>
internal sealed class SettledIncrements(KeyCursor cursor, DeltaBuilder delta, SettledItems settled)
{
    // Increments of other nodes may come first. If there are many, only one write in 64 looks behind them.
    private const int CheckedMax = 64;
    private const int TakesPerFullOne = 64;

    private int _takes;

    /// <summary>Supersedes those of the counter at the cursor, and adds them to a sum. Returns false if there are none.</summary>
    public bool Take(ref long sum)
    {
        var isTaken = false;
        var left = ++_takes % TakesPerFullOne == 0 ? int.MaxValue : CheckedMax;
        var path = ReadOnlyMemory<byte>.Empty;
        using var increments = cursor.Enter(ItemPath.Write);
        foreach (ref readonly var item in cursor.ItemsBelow)
        {
            // Items with the same path are the same increment.
            if (item.Path.SequenceEqual(path.Span)) continue;
            path = item.PathMemory;
            if (--left < 0 || !settled.IsSettled(path.Span[^WriteId.ByteCount..])) break;
            if (cursor.IsRemoved(item) || OwnAmount(path.Span) is not { } amount) continue;
            if (!Operation.Increment.TryAdd(sum, amount, out var next)) break;
            (sum, isTaken) = (next, true);
            foreach (ref readonly var same in cursor.Tree.At(path.Span)) delta.Supersede(same.Slot, same.Counter);
            delta.EndGroup(path.Span, isBelow: false);
        }

        return isTaken;
    }

    /// <summary>Null unless this replica made the item with the least dot. The amounts differ only if a client used an id twice.</summary>
    private long? OwnAmount(ReadOnlySpan<byte> path)
    {
        var least = default(Dot);
        long? amount = null;
        foreach (ref readonly var item in cursor.Tree.At(path))
        {
            var dot = new Dot(cursor.WriterOf(item), item.Counter);
            if (item.Payload.IsEmpty || (least != default && least < dot)) continue;
            (least, amount) = (dot, cursor.IsOwnShare(item) ? new WireReader(item.Payload).ReadSigned() : null);
        }

        return amount;
    }
}

public abstract partial record DataValue
{
    /// <summary>The value of a counter: the sum of all shares.</summary>
    public sealed record Counter(Int128 Sum) : DataValue(DataType.Counter);
}

internal sealed class CounterBuilder : ValueBuilder
{
    private Int128 _sum;
    private ReadOnlyMemory<byte> _last;
    private Dot _lastDot;
    private long _lastAmount;

    public override void Take(ReadOnlySpan<byte> path, in ItemView item, ReplicaTable table)
    {
        var amount = new WireReader(item.Payload).ReadSigned();
        if (path[0] == ItemPath.Write)
        {
            // Items with the same path follow each other: the same increment, applied on several nodes. The least dot counts, if a client has used an id twice.
            var dot = new Dot(table[item.Slot], item.Counter);
            if (path.SequenceEqual(_last.Span))
            {
                if (_lastDot < dot) return;
                _sum -= _lastAmount;
            }

            (_last, _lastDot, _lastAmount) = (item.PathMemory[^path.Length..], dot, amount);
        }

        _sum += amount;
    }

    public override void Take(ReadOnlySpan<byte> path, IdRun run) => _sum += run.Sum.Total;

    public override DataValue ToValue() => new DataValue.Counter(_sum);
}
