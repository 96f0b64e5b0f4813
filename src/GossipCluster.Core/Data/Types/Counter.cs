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

        /// <inheritdoc/>
        public override void Write(WireWriter writer) => writer.WriteSigned(By);

        /// <summary>Increases this replica's share of the counter and no other. An increment with an id is an item of its own.</summary>
        public override Sliced<OperationError?> Stage(OperationStager stager)
        {
            var (ids, writer) = (stager.Ids, stager.Writer);
            if (ids.IsNoted())
            {
                using var noted = ids.Enter();
                var amount = new WireWriter(10);
                amount.WriteSigned(By);
                return ids.RefuseOther(amount.Written, payload => payload);
            }

            if (ids.Id is null || ids.DropIfFull()) return StageWithoutId(stager);
            using (ids.Enter())
            {
                if (ids.IsDone()) return null;
            }

            writer.Payload.WriteSigned(By);
            ids.Add();
            stager.Subtotals.FoldSettled();
            return null;
        }

        /// <summary>Returns false if the sum does not fit 64 bits.</summary>
        public static bool TryAdd(long left, long right, out long sum)
        {
            sum = unchecked(left + right);
            return ((left ^ sum) & (right ^ sum)) >= 0;
        }

        private OperationError? StageWithoutId(OperationStager stager)
        {
            stager.Subtotals.FoldSettled();
            using var value = stager.Cursor.Enter(ItemPath.Value);
            if (By == 0 && stager.Cursor.Exists) return null;
            if (stager.Context.StageOldShare is { } stageOld)
            {
                stageOld(stager, By);
                return null;
            }

            return TryAddToChain(stager.Shares) ? null : new OperationError(
                OperationProblem.CounterOverflow,
                $"Adding {By} would exceed the counter's 64 bits on this node. Nothing was added. Use smaller steps or another counter.",
                DataType.Counter);
        }

        private bool TryAddToChain(ShareStaging shares)
        {
            var share = shares.Continue(Merge);
            var total = share.Total.Whole + By;
            if (!Fits(total - share.Base.Whole)) return false;
            shares.Add(share with { Total = share.Total.WithWhole(total) });
            return true;
        }

        private static Share? Merge(List<Share> shares)
        {
            var first = shares[0];
            var sum = CounterBuilder.SumOf(shares);
            return Fits(sum) ? first with { Total = first.Total.WithWhole(sum + first.Base.Whole) } : null;
        }

        private static bool Fits(Int128 number) => number >= long.MinValue && number <= long.MaxValue;
    }
}

public abstract partial record DataValue
{
    /// <summary>The value of a counter: the sum of all increments that were not reset.</summary>
    public sealed record Counter(Int128 Sum) : DataValue(DataType.Counter)
    {
        /// <summary>For <see cref="SeenShares"/>; null if the counter has no share with a chain.</summary>
        internal SharesAt? Shares { get; init; }

        /// <summary>For <see cref="SeenShares"/>: true if the sum includes increments with ids.</summary>
        internal bool HasIds { get; init; }

        /// <summary>True if the sums are equal.</summary>
        public bool Equals(Counter? other) => Sum == other?.Sum;

        /// <inheritdoc/>
        public override int GetHashCode() => Sum.GetHashCode();
    }
}

/// <summary>Adds up shares, the subtotal and increments with ids.</summary>
public sealed class CounterBuilder : ValueBuilder
{
    private Int128 _others;
    private ChainedShares _shares;
    private ReadOnlyMemory<byte> _pathOfShares;
    private FoldedIncrements? _folded;
    private SingleIncrements _singles;
    private bool _hasRun;

    internal static Int128 SumOf(List<Share> shares)
    {
        var sum = Int128.Zero;
        foreach (var share in shares) sum += share.Total.Whole - share.Base.Whole;
        return sum;
    }

    /// <inheritdoc/>
    public override void Take(ReadOnlySpan<byte> path, in ItemView item, ReplicaTable table, KeyNotes? notes)
    {
        if (path[0] == ItemPath.Write)
        {
            if (_folded?.Includes(item, table) != true) _singles.Add(item, table);
        }
        else if (Share.Is(item.Payload))
        {
            _shares.Add(item, notes);
            _pathOfShares = item.PathMemory;
        }
        else if (Subtotal.Is(item.Payload))
        {
            _folded ??= new FoldedIncrements();
            _folded.Add(item);
        }
        else
        {
            _others += new WireReader(item.Payload).ReadSigned();
        }
    }

    /// <inheritdoc/>
    public override bool TryTake(ReadOnlySpan<byte> path, IdRun run)
    {
        _others += run.Sum.Total;
        _hasRun = true;
        return true;
    }

    /// <inheritdoc/>
    public override DataValue ToValue()
    {
        var sum = _others + _singles.Sum + (_folded?.Newest?.Sum ?? 0);
        var shares = _shares.Counting;
        return new DataValue.Counter(shares is null ? sum : sum + SumOf(shares))
        {
            Shares = shares is null ? null : new SharesAt(_pathOfShares, shares),
            HasIds = _folded is not null || !_singles.IsEmpty || _hasRun,
        };
    }
}

internal sealed class CounterType()
    : TypeDefinition(DataType.Counter, new ItemShape { CanBeField = true }, new WritePolicy { IsSum = true, HasIncrements = true })
{
    public override ValueBuilder NewValue() => new CounterBuilder();

    public override Operation ReadOperation(ref WireReader reader, int depth) => new Operation.Increment(reader.ReadSigned());

    public override Sliced<ulong> AddToTag(ulong tag, DataValue value, Slicer slicer) => ValueTag.Add(tag, ((DataValue.Counter)value).Sum);

    public override ReadOnlySpan<byte> IdIn(byte node, ReadOnlySpan<byte> payload) => default;

    protected override bool IsContent(byte node, ReadOnlySpan<byte> payload) =>
        (node == ItemPath.Value && (Share.IsValid(payload) || Subtotal.IsValid(payload)))
        || (node is ItemPath.Value or ItemPath.Write && SignedSize(payload) == payload.Length);
}
