using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Json;

namespace GossipCluster.Documents.Data;

/// <summary>Stages an increment of the member at the cursor: see <see cref="MemberSum"/>.</summary>
internal readonly struct NumberStaging(OperationStager stager)
{
    private KeyCursor Cursor => stager.Cursor;

    public async Sliced<OperationError?> Increment(DocumentStep.Increment increment, EditedText member)
    {
        var text = (member.Base ?? MemberVersion.Zero).Text;
        var isInteger = JsonText.IntegerOf(text.Span) is not null;
        var sum = member.Node?.Increments?.AddedTo(text.Span);
        if ((sum ?? ExactNumber.Parse(text.Span)) is not { } shown) return DocumentErrors.NoNumber(Cursor.Path);

        var amount = ExactNumber.Of(increment.By);
        var result = shown + amount;
        if (increment.AtLeast is { } least && result.IsLessThan(ExactNumber.Of(least)))
            return DocumentErrors.TooLittle(Cursor.Path, result, least);
        if (result.Passes(increment.Limit, increment.By)) return DocumentErrors.BeyondLimit(Cursor.Path, result, increment.Limit!.Value);
        if (!result.IsInRange) return DocumentErrors.Overflow(Cursor.Path);

        if (sum is null && member.Node?.Increments is not null) await RemoveIgnored(member.Node);
        DeleteRepeats(member.Node?.Increments?.Repeats ?? []);
        if (!isInteger && amount.Places == 0 && await Add(DocumentPath.Fractions(0), by: 0) is { } refused) return refused;

        foreach (var (places, by) in MemberSum.Split(amount))
        {
            if (await Add(places == 0 ? DocumentPath.Increments : DocumentPath.Fractions(places), by) is { } error) return error;
        }

        return null;
    }

    /// <summary>Increments that have lost against a concurrent set of a fraction must not begin to count now.</summary>
    private async Sliced RemoveIgnored(MemberNode member)
    {
        var own = Cursor.Path.ToArray();
        foreach (var place in (member.SharedPlaces ?? []).Append(own))
        {
            Cursor.MoveTo(place.Span);
            using var counter = Cursor.Enter(DocumentPath.Increments);
            await stager.Removes.Remove(isBelow: true);
        }

        stager.Removes.HideFields();
    }

    /// <summary>This write may fold settled increments. Their ids would then no longer show that a rival object has them too.</summary>
    private void DeleteRepeats(IReadOnlyList<ItemView> repeats)
    {
        foreach (var repeat in repeats)
        {
            if (!stager.Settled.IsSettled(repeat.Path[^WriteId.ByteCount..])) continue;
            foreach (ref readonly var attempt in Cursor.Tree.At(repeat.Path)) stager.Writer.Delete(attempt);
        }
    }

    private async Sliced<OperationError?> Add(FieldName field, long by)
    {
        using var counter = Cursor.Enter(field);
        return await new Operation.Increment(by).Stage(stager);
    }
}
