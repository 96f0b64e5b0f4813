using System.Runtime.CompilerServices;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Documents.Data;

/// <summary>Finds the writes whose <see cref="Attempt"/>s have matched different elements. Their receipts are neighbors.</summary>
/// <remarks>A busy document has very many receipts. Its versions share most branches, so each branch is searched only once.</remarks>
internal static class DisputedWrites
{
    private static readonly ConditionalWeakTable<object, Receipts> ByBranch = [];

    /// <summary>The ids of these writes; null if there are none.</summary>
    public static HashSet<UInt128>? In(ItemTree tree)
    {
        if (tree.IsEmpty) return null;

        var prefix = WriteReceipt.PrefixOf(tree.RootByte);
        var all = new Receipts();
        foreach (var part in tree.LowestBranches(prefix, fromEnd: false))
        {
            var isLeaf = part.Root is not ItemTree.Branch;
            all.Add(isLeaf ? Search(part, prefix) : ByBranch.GetValue(part.Root!, _ => Search(part, prefix)));
        }

        return all.Disputed;
    }

    private static Receipts Search(ItemTree part, byte[] prefix)
    {
        var found = new Receipts();
        foreach (ref readonly var receipt in part.Below(prefix))
        {
            if (Attempt.Of(receipt.Path) is not null) found.Add(receipt.PathMemory);
        }

        return found;
    }

    /// <summary>Receipts with attempts that follow each other.</summary>
    private sealed class Receipts
    {
        private ReadOnlyMemory<byte> _first;
        private ReadOnlyMemory<byte> _last;

        public HashSet<UInt128>? Disputed { get; private set; }

        public void Add(ReadOnlyMemory<byte> path)
        {
            if (_first.IsEmpty) _first = path;
            else if (Disagree(_last.Span, path.Span)) Dispute(WriteReceipt.IdOf(path.Span));
            _last = path;
        }

        public void Add(Receipts later)
        {
            if (later._first.IsEmpty) return;

            Add(later._first);
            _last = later._last;
            foreach (var id in later.Disputed ?? []) Dispute(id);
        }

        private static bool Disagree(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
            one.StartsWith(other[..WriteReceipt.PathBytes]) && Attempt.Of(one)?.Matches != Attempt.Of(other)?.Matches;

        private void Dispute(UInt128 id)
        {
            Disputed ??= [];
            Disputed.Add(id);
        }
    }
}
