using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>A member of a sorted set.</summary>
/// <param name="Name">Its bytes, at most <see cref="OperationLimits.ElementBytesMax"/>.</param>
/// <param name="Score">Any number, also an infinite one.</param>
public sealed record ScoredMember(ReadOnlyMemory<byte> Name, double Score)
{
    /// <summary>By score, then by name.</summary>
    public static readonly IComparer<ScoredMember> Order =
        Comparer<ScoredMember>.Create((x, y) => x.Score.CompareTo(y.Score) is not 0 and var order ? order : x.Name.Span.SequenceCompareTo(y.Name.Span));
}

public abstract partial record Operation
{
    /// <summary>Sets the scores of members and removes other members. A member in both lists is added. If it is added twice, the last score counts.</summary>
    /// <remarks>
    /// A member is a register and a counter in one.
    /// <code>
    /// payload := [00 id] 01 score(8) timestamp(8)
    ///          | 02 share(8)                        the share of an older version; two items if it has many digits
    ///          | 03 ...                             see Share
    /// </code>
    /// </remarks>
    public sealed record UpdateSortedSet(IReadOnlyList<ScoredMember> Add, IReadOnlyList<ReadOnlyMemory<byte>> Remove)
        : Operation(DataType.SortedSet)
    {
        private static readonly Form<IReadOnlyList<ScoredMember>> Members = Forms.ListOf(Forms.Fields(
            Forms.Bytes(int.MaxValue), Forms.Real, (name, score) => new ScoredMember(name, score), member => (member.Name, member.Score)));

        /// <summary>True if the scores are added to the present ones. Only for writes without an id.</summary>
        public bool IsIncrement { get; init; }

        /// <summary>True if increments are added as <see cref="DecimalAmount"/>. Not sent: commands stage their own operations.</summary>
        public bool IsDecimal { get; init; }

        /// <inheritdoc/>
        public override bool Removes => Remove.Count > 0;

        /// <inheritdoc/>
        public override bool IsRepeatable => !Removes && !IsIncrement;

        /// <inheritdoc/>
        public override bool OnlyRemoves => Removes && Add.Count == 0;

        internal static UpdateSortedSet Read(ref WireReader reader) => new(Members.Read(ref reader), ElementList.Read(ref reader)) { IsIncrement = Forms.Flag.Read(ref reader) };

        /// <inheritdoc/>
        public override OperationError? Check(int depth, ref OperationBudget budget) =>
            ElementList.Check([.. Add.Select(member => member.Name), .. Remove], DataType.SortedSet, ref budget);

        /// <inheritdoc/>
        public override void Write(WireWriter writer)
        {
            Members.Write(writer, Add);
            ElementList.Write(writer, Remove);
            Forms.Flag.Write(writer, IsIncrement);
        }

        /// <inheritdoc/>
        public override async Sliced<OperationError?> Stage(OperationStager stager)
        {
            if (Removes && stager.RefuseRemoves(DataType.SortedSet) is { } refused) return refused;
            foreach (var name in Removes ? Remove.Except(Add.Select(member => member.Name), ElementList.ByContent) : [])
            {
                using var place = stager.Cursor.Enter(ItemPath.Element, name.Span);
                if (!await stager.Removes.Remove(isBelow: false)) return ElementList.NotPresent(name, DataType.SortedSet);
            }

            stager.EnsurePresence();
            foreach (var (name, score) in Add.Count <= 1 ? Add : Add.Reverse().DistinctBy(member => member.Name, ElementList.ByContent))
            {
                using var place = stager.Cursor.Enter(ItemPath.Element, name.Span);
                if (IsIncrement && stager.Context.StageOldShare is { } stageOld) stageOld(stager, score);
                else if (IsIncrement) StageShare(stager, score);
                else if (!stager.Ids.IsDone()) await StageScore(stager, score);
                else if (RefuseOtherScore(stager, score) is { } reused) return reused;
                await stager.Visit(name.Length);
            }

            return null;
        }

        private static OperationError? RefuseOtherScore(OperationStager stager, double score) =>
            stager.Ids.RefuseOther(new ScorePart(score, 0).ToBytes().AsSpan(1..9), payload => WriteId.Skip(payload)[1..9]);

        private static async Sliced StageScore(OperationStager stager, double score)
        {
            var timestamp = stager.Context.Now.UtcTicks;
            ResetStaging? reset = null;
            foreach (ref readonly var item in stager.Cursor.Items)
            {
                var isChained = Share.Is(item.Payload);
                if (isChained && !stager.Cursor.IsRemoved(item))
                {
                    reset ??= stager.NewReset(seen: null, observed: null);
                    reset.Take(item, isObserved: true);
                }

                // With an id, AddMember leaves older items. Older scores lose by their timestamps, but shares would still count.
                if (!isChained && ScorePart.Of(item).Timestamp is { } older) timestamp = Math.Max(timestamp, older + 1);
                else if (stager.Ids.Id is not null) stager.Writer.Delete(item);
            }

            stager.AddMember(new ScorePart(score, timestamp).ToBytes());
            if (reset is not null) await reset.End(isBelow: false, remaining: null, stager.Slicer);
        }

        private void StageShare(OperationStager stager, double by)
        {
            var share = stager.Shares.Continue(Merge);
            var position = share.Total.Position;
            if (Score.IsSpent(share)) share = share with { Total = new Tally(position), Base = new Tally(position - 1) };

            var score = new Score();
            foreach (ref readonly var item in stager.Cursor.Items)
            {
                if (!stager.Cursor.IsRemoved(item)) score.Add(item, stager.Cursor.Notes);
            }

            var total = Increase([.. score.Terms(without: share.Chain), .. Score.TermsOfBase(share)], Score.TermsOf(share.Total), by);
            stager.Shares.Add(share with { Total = Score.TallyOf(position, total) });
        }

        private (double High, double Low) Increase(List<double> others, List<double> own, double by) =>
            IsDecimal ? DecimalAmount.Increment(own, by) : ScoreSum.Increment(others, own, by);

        private Share? Merge(List<Share> shares)
        {
            var first = shares[0];
            List<double> terms = [.. Score.TermsOf(first.Total), .. shares.Skip(1).SelectMany(Score.TermsOf)];
            if (Score.IsSpent(first) || !double.IsFinite(ScoreSum.Of(terms))) return null;
            var total = IsDecimal ? DecimalAmount.Increment(terms, 0) : ScoreSum.WithError(terms);
            return first with { Total = Score.TallyOf(first.Total.Position, total) };
        }
    }
}

public abstract partial record DataValue
{
    /// <summary>The members of a sorted set, ordered by score, then by name.</summary>
    public sealed record Scores(IReadOnlyList<ScoredMember> Members) : DataValue(DataType.SortedSet)
    {
        /// <summary>The numbers whose sum is the score of the only member; null if there are more members or none.</summary>
        public List<double>? Terms { get; init; }

        /// <summary>For <see cref="SeenShares"/>; null if no member has a share with a chain.</summary>
        internal List<SharesAt>? Shares { get; init; }
    }
}

/// <summary>Computes the value of a sorted set.</summary>
public sealed class SortedSetBuilder : ValueBuilder
{
    private readonly List<ScoredMember> _members = [];
    private readonly Score _score = new();
    private List<SharesAt>? _shares;

    /// <inheritdoc/>
    public override void Take(ReadOnlySpan<byte> path, in ItemView item, ReplicaTable table, KeyNotes? notes)
    {
        if (path[0] != ItemPath.Element) return;
        if (_members.Count > 0 && _members[^1].Name.Span.SequenceEqual(path[1..])) _members.RemoveAt(_members.Count - 1);
        else _score.Clear();

        var hadShares = _score.Shares is not null;
        _score.Add(item, notes);
        _members.Add(new ScoredMember(item.PathMemory[^(path.Length - 1)..], _score.Sum));
        if (!hadShares && _score.Shares is { } shares) (_shares ??= []).Add(new SharesAt(item.PathMemory, shares));
    }

    /// <inheritdoc/>
    public override DataValue ToValue() => ToValue(Slicer.Unlimited).GetResult();

    /// <inheritdoc/>
    public override async Sliced<DataValue> ToValue(Slicer slicer)
    {
        await slicer.Sort(_members, ScoredMember.Order);
        return new DataValue.Scores(_members) { Terms = _members.Count == 1 ? _score.Terms() : null, Shares = _shares };
    }
}

internal sealed class SortedSetType() : TypeDefinition(DataType.SortedSet, new ItemShape { CanBeField = true, HasParts = true })
{
    public override ValueBuilder NewValue() => new SortedSetBuilder();

    public override Operation ReadOperation(ref WireReader reader, int depth) => Operation.UpdateSortedSet.Read(ref reader);

    public override async Sliced<ulong> AddToTag(ulong tag, DataValue value, Slicer slicer)
    {
        foreach (var (name, score) in ((DataValue.Scores)value).Members)
        {
            tag = ValueTag.Add(tag, name.Span);
            tag = ValueTag.Add(tag, BitConverter.DoubleToInt64Bits(score));
            await slicer.Visit(sizeof(ulong) + name.Length);
        }

        return tag;
    }

    public override ReadOnlySpan<byte> IdIn(byte node, ReadOnlySpan<byte> payload) =>
        node == ItemPath.Presence ? payload : LeadingId(payload);

    protected override bool IsContent(byte node, ReadOnlySpan<byte> payload) =>
        (node == ItemPath.Presence && IsEmptyOrId(payload))
        || (node == ItemPath.Element && Share.IsValid(payload))
        || (node == ItemPath.Element && WriteId.Skip(payload) is ([1, ..] and { Length: 17 }) or ([2, ..] and { Length: 9 }));
}
