using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Documents.Data;

/// <summary>Hides what an attempt did inside texts, if the last one of its write matched other elements.</summary>
/// <remarks>
/// A match names elements by their content, so two attempts of one write can find different ones. Both sides of a network partition must
/// accept the write, and neither can tell that it has the retry. The last attempt counts, because the client has seen at most its answer.
/// The items of the earlier attempts are deleted together with their receipts.
/// <para>
/// The versions of an attempt stay if it has superseded something in a text, because an older value would show in their place. To undo
/// that, each write would have to store what it replaces. A text also stays if another write has edited it. A node of 0.6 ignores the
/// <see cref="Attempt"/> in a receipt, and shows all attempts.
/// </para>
/// </remarks>
internal sealed class UndoneAttempts(ItemTree tree)
{
    private readonly HashSet<UInt128>? _disputed = DisputedWrites.In(tree);

    /// <summary>By the stamp of a write: the places inside texts at which other writes have edited a text of its own.</summary>
    private ILookup<uint, ReadOnlyMemory<byte>> EditedTexts => field ??= FindEditedTexts();

    /// <summary>Takes a version, append or increment inside a text.</summary>
    public bool Have(in ItemView item)
    {
        if (_disputed is null || WriteId.Of(item.Path, item.Payload) is not { IsEmpty: false } id) return false;
        if (!_disputed.Contains(WriteId.NumberOf(id))) return false;

        var receipt = ReceiptOf(item, id);
        if (Attempt.Of(receipt) is not { } attempt || attempt.Matches == LastBeside(receipt).Matches) return false;
        if (DocumentPath.IsIncrementInText(item.Path)) return true;

        // An empty append only keeps an array whose last element was removed.
        var content = new DocumentItem(item.Payload);
        var isNeeded = DocumentPath.IsVersion(item.Path) ? attempt.HasReplaced : content.Text.SequenceEqual("[]"u8);
        return !isNeeded && !IsEdited(item.PathMemory, content.Stamp);
    }

    /// <summary>The receipt is the last item of its delta. After a compaction of ids, one slot can have several attempts.</summary>
    private ReadOnlySpan<byte> ReceiptOf(in ItemView item, ReadOnlySpan<byte> id)
    {
        ReadOnlyMemory<byte> nearest = default;
        var counter = long.MaxValue;
        foreach (ref readonly var receipt in tree.Below([.. WriteReceipt.PrefixOf(item.Path[0]), .. id]))
        {
            if (receipt.Slot != item.Slot || receipt.Counter < item.Counter || receipt.Counter > counter) continue;

            nearest = receipt.PathMemory;
            counter = receipt.Counter;
        }

        return nearest.Span;
    }

    private Attempt LastBeside(ReadOnlySpan<byte> receipt)
    {
        List<Attempt> attempts = [];
        foreach (ref readonly var other in tree.Below(receipt[..WriteReceipt.PathBytes]))
        {
            if (Attempt.Of(other.Path) is { } attempt) attempts.Add(attempt);
        }

        return attempts.MaxBy(attempt => (attempt.DelayMilliseconds, attempt.Matches));
    }

    private bool IsEdited(ReadOnlyMemory<byte> path, uint stamp) => EditedTexts[stamp].Any(place => path.Span.StartsWith(place.Span));

    private ILookup<uint, ReadOnlyMemory<byte>> FindEditedTexts()
    {
        List<(uint Stamp, ReadOnlyMemory<byte> Place)> texts = [];
        foreach (ref readonly var edit in tree)
        {
            if (!ItemPath.IsOfValue(edit.Path)) break;
            if (!DocumentPath.MayHaveOwners(edit.Path)) continue;

            var place = edit.PathMemory[..DocumentPath.HolderOf(edit.Path).Length];
            if (place.IsEmpty || DocumentPath.HolderOf(place.Span).IsEmpty) continue;
            foreach (var owner in new DocumentItem(edit.Payload).Owners) texts.Add((owner.Stamp, place));
        }

        return texts.ToLookup(text => text.Stamp, text => text.Place);
    }
}
