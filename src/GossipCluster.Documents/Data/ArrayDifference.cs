using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Json;
using static GossipCluster.Documents.Data.DocumentStep;

namespace GossipCluster.Documents.Data;

/// <summary>Turns the set of an array into steps on the elements that it recognizes, by their member "id" or by their text.</summary>
/// <remarks>A client of 0.5 sets the whole array to change one element. The steps give the same text, but merge with others.</remarks>
internal static class ArrayDifference
{
    private const int ElementsMax = 10_000;

    /// <summary>Returns the set itself if no element stays, or if the steps could exceed a limit that the set keeps.</summary>
    public static DocumentStep Between(EditedText stored, Set set, int bytesMax)
    {
        if (!JsonText.IsArray(set.Json.Span) || set.Json.Length > bytesMax / 4) return set;

        var before = new ArrayElements(stored).Visible.ConvertAll(element => element.Value.ToJson());
        var after = JsonText.PartsOf(set.Json).ConvertAll(part => part.Text);
        if (Math.Max(before.Count, after.Count) > ElementsMax || before.Sum(text => text.Length) > bytesMax / 4) return set;

        var origins = OriginsOf(after, before);
        if (origins.TrueForAll(origin => origin is null)) return set;

        // An unknown element in the place of a missing one is an assignment. As an insert, it would outlast a concurrent set.
        SortedSet<int> removed = [.. Enumerable.Range(0, before.Count).Except(origins.OfType<int>())];
        for (var index = 0; index < origins.Count; index++)
        {
            if (origins[index] is null && IsSame(IdentityOf(after[index]), after[index]) && removed.Remove(index)) origins[index] = index;
        }

        List<ElementStep> steps = [.. removed.Select(index => new ElementStep(At(index), new Remove()))];
        foreach (var (origin, text) in origins.Zip(after))
        {
            if (origin is { } index && !IsSame(before[index], text)) steps.Add(new ElementStep(At(index), ChangeOf(before[index], text)));
        }

        return new OnElements(steps) { Placements = [.. PlacementsOf(after, origins)] };
    }

    /// <summary>For each element, its index before; null for a new one.</summary>
    private static List<int?> OriginsOf(List<ReadOnlyMemory<byte>> after, List<ReadOnlyMemory<byte>> before)
    {
        var unused = Enumerable.Range(0, before.Count)
            .GroupBy(index => IdentityOf(before[index]), ElementList.ByContent)
            .ToDictionary(equal => equal.Key, equal => new Queue<int>(equal), ElementList.ByContent);
        return after.ConvertAll(text => unused.GetValueOrDefault(IdentityOf(text)) is { Count: > 0 } left ? left.Dequeue() : (int?)null);
    }

    private static ReadOnlyMemory<byte> IdentityOf(ReadOnlyMemory<byte> element)
    {
        var id = JsonText.PartOf(element, "id"u8);
        if (id.IsEmpty) id = JsonText.PartOf(element, "Id"u8);
        return id.IsEmpty ? element : id;
    }

    private static DocumentStep ChangeOf(ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after)
    {
        if (!JsonText.IsObject(before.Span) || !JsonText.IsObject(after.Span)) return new Set(after);

        var old = JsonText.PartsOf(before);
        var members = JsonText.PartsOf(after);
        var names = members.ConvertAll(member => member.Name);
        if (!names.SequenceEqual(old.Select(member => member.Name), ElementList.ByContent)) return new Set(after);
        if (names.Exists(name => name.Length > OperationLimits.FieldNameBytesMax)) return new Set(after);

        var changed = members.Where((member, index) => !IsSame(member.Text, old[index].Text));
        return new Enter([.. changed.Select(member => new MemberStep(member.Name, new Set(member.Text)))]);
    }

    /// <summary>Places new elements, and those that an element from behind them has passed.</summary>
    private static IEnumerable<Placement> PlacementsOf(List<ReadOnlyMemory<byte>> after, List<int?> origins)
    {
        Anchor? anchor = new Anchor(Element: null);
        var lastStaying = -1;
        foreach (var (origin, text) in origins.Zip(after))
        {
            if (origin > lastStaying)
            {
                lastStaying = origin.Value;
                anchor = new Anchor(At(lastStaying));
                continue;
            }

            var placement = origin is { } index ? new Placement { Moved = At(index) } : new Placement { Inserted = text };
            yield return placement with { After = anchor };
            anchor = null;
        }
    }

    private static ElementSelector At(int index) => new(Json: default, Number: index + 1);

    private static bool IsSame(ReadOnlyMemory<byte> one, ReadOnlyMemory<byte> other) => one.Span.SequenceEqual(other.Span);
}
