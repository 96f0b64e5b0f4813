using System.IO.Hashing;
using System.Text;
using System.Text.Json;
using GossipCluster.Core.Data.Types;
using GossipCluster.Json;
using GossipCluster.Json.Edits;

namespace GossipCluster.Documents.Data;

/// <summary>Finds the elements that selectors name. It indexes the array as it goes, so many selectors cost little more than one.</summary>
internal sealed class ElementFinder(List<ReadOnlyMemory<byte>> elements, ReadBudget budget)
{
    /// <summary>Bounds the time of one step, which runs without a pause.</summary>
    public const int ElementsMax = 100_000;

    private readonly Dictionary<ReadOnlyMemory<byte>, ILookup<ulong, int>> _byMember = new(ElementList.ByContent);
    private readonly Dictionary<ReadOnlyMemory<byte>, List<int>> _found = new(ElementList.ByContent);
    private ILookup<ulong, int>? _byValue;

    public List<ReadOnlyMemory<byte>> Elements => elements;

    /// <summary>The index of the one element that a selector names; null if there is none.</summary>
    public int? First(ElementSelector selector) => All(selector) is [var first, ..] ? first : null;

    /// <summary>The indexes of the elements that a remove takes. They are incomplete once the budget is spent.</summary>
    public List<int> All(ElementSelector selector)
    {
        if (!_found.TryGetValue(selector.Json, out var matching))
        {
            matching = Search(selector.Json);
            _found.Add(selector.Json, matching);
        }

        if (selector.Number == 0) return matching;
        return selector.Number <= matching.Count ? [matching[selector.Number - 1]] : [];
    }

    /// <summary>Equal values have equal hashes, in any spelling and any order of members.</summary>
    private static ulong HashOf(ReadOnlyMemory<byte> json)
    {
        if (json.IsEmpty) return 0;

        var hash = 0UL;
        var reader = JsonText.ReaderOf(json.Span);
        while (reader.Read()) hash = unchecked(hash + HashOfToken(ref reader));
        return hash;
    }

    private static ulong HashOfToken(ref Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.Number)
            return XxHash3.HashToUInt64(reader.ValueIsEscaped ? Encoding.UTF8.GetBytes(reader.GetString()!) : reader.ValueSpan);

        // The hash code of a decimal does not depend on trailing zeros.
        return reader.TryGetDecimal(out var number) ? XxHash3.HashToUInt64([], seed: number.GetHashCode()) : 0;
    }

    private List<int> Search(ReadOnlyMemory<byte> wanted)
    {
        var all = Enumerable.Range(0, elements.Count);
        if (wanted.IsEmpty) return [.. all];

        var match = new TextMatch(wanted);
        Predicate<int> tryRead = bytes => budget.TrySpend(bytes);
        return [.. WithinBudget(CandidatesFor(match, wanted) ?? all).Where(index => match.Matches(elements[index], tryRead))];
    }

    /// <summary>Null if any element can match.</summary>
    private IEnumerable<int>? CandidatesFor(TextMatch match, ReadOnlyMemory<byte> wanted)
    {
        if (match.Members is { } members)
            return members.Select(member => IndexOf(member.Name)[HashOf(member.Text)]).MinBy(indexes => indexes.Count());

        _byValue ??= IndexBy(element => element);
        return _byValue[HashOf(wanted)];
    }

    private ILookup<ulong, int> IndexOf(ReadOnlyMemory<byte> name)
    {
        if (!_byMember.ContainsKey(name)) _byMember[name] = IndexBy(element => JsonText.PartOf(element, name.Span));
        return _byMember[name];
    }

    private ILookup<ulong, int> IndexBy(Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> valueOf) =>
        WithinBudget(Enumerable.Range(0, elements.Count)).ToLookup(index => HashOf(valueOf(elements[index])));

    private IEnumerable<int> WithinBudget(IEnumerable<int> indexes) =>
        indexes.TakeWhile(index => budget.TrySpend(ReadBudget.ElementBytes + elements[index].Length));
}
