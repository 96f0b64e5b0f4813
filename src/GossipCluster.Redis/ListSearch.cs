using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis;

/// <summary>Finds the elements of a list that have a value. It reads the items in order, and stops as soon as it has enough.</summary>
internal static class ListSearch
{
    // The work of comparing an element. Most differ in their length or in their first bytes.
    private const int ElementBytes = 4;

    /// <summary>Returns the positions, in the order in which they were found.</summary>
    /// <param name="key">The list.</param>
    /// <param name="value">The value.</param>
    /// <param name="fromEnd">True to begin with the last element.</param>
    /// <param name="countMax">How many to find.</param>
    /// <param name="last">The position at which the search ends; null for the other end of the list.</param>
    public static async Sliced<List<ScoredMember>> Find(
        KeyDraft key, ReadOnlyMemory<byte> value, bool fromEnd, long countMax, ScoredMember? last = null)
    {
        var view = key.As(DataType.List);
        byte[] elements = [.. KeyView.PathOf(DataType.List), ItemPath.Element];
        List<ScoredMember> found = [];
        List<ItemView> items = [];
        foreach (var part in view.Tree.LowestBranches(elements, fromEnd))
        {
            items.Clear();
            foreach (ref readonly var item in part.Below(elements)) items.Add(item);
            if (fromEnd) items.Reverse();
            key.Work += ElementBytes * items.Count;
            foreach (var item in items)
            {
                var position = item.PathMemory[elements.Length..];
                if (last is not null && position.Span.SequenceCompareTo(last.Name.Span) * (fromEnd ? -1 : 1) > 0) return found;
                if (!ListBuilder.ValueOf(item).Span.SequenceEqual(value.Span)) continue;

                // The item may have expired, and one position can have several items.
                var member = new ScoredMember(position, 0);
                var isRepeated = found is [.., var before] && before.Name.Span.SequenceEqual(position.Span);
                if (!isRepeated && Holds(key, member, value)) found.Add(member);
                if (found.Count >= countMax) return found;
            }

            await key.Slicer.Visit(Slicer.LookupBytes * items.Count);
        }

        return found;
    }

    private static bool Holds(KeyDraft key, ScoredMember position, ReadOnlyMemory<byte> value) =>
        Collections.ValueOf(key, DataType.List, position) is RedisReply.Bulk element && element.Bytes.Span.SequenceEqual(value.Span);
}
