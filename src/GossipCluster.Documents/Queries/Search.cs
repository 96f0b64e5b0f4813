using GossipCluster.Core.Wire;
using GossipCluster.Json.Conditions;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Documents.Queries;

/// <summary>The documents that a query wants, in the words of its client (docs/develop/queries.md).</summary>
public sealed record Search
{
    private static readonly Form<string?> Words = Optional(Text(QueryJson.BytesMax));

    private static readonly Form<Search> Texts = Fields(
        Words, Words, Words, Words, Words, Words,
        (index, where, scope, order, defaults, sum) =>
            new Search { Index = index, Where = where, Scope = scope, Order = order, Defaults = defaults, Sum = sum },
        search => (search.Index, search.Where, search.Scope, search.Order, search.Defaults, search.Sum));

    private static readonly Form<Search> WithIndex = Fields(
        Texts, Flag, Flag, Optional(FirstValues.Form),
        (texts, counts, descends, first) => texts with { Counts = counts, IsDescending = descends, First = first },
        search => (search, search.Counts, search.IsDescending, search.First));

    private static readonly Form<int> Documents = Number(0, int.MaxValue, "a budget");

    /// <summary>Only a scan has a group and a budget. Nodes of 0.6 never get one.</summary>
    internal static readonly Form<Search> Form = new(
        (ref reader) =>
        {
            var search = WithIndex.Read(ref reader);
            return search is { Index: null } ? search with { Group = Words.Read(ref reader), Budget = Documents.Read(ref reader) } : search;
        },
        (writer, search) =>
        {
            WithIndex.Write(writer, search);
            if (search.Index is not null) return;

            Words.Write(writer, search.Group);
            Documents.Write(writer, search.Budget);
        });

    /// <summary>The index to use, even if it must be read whole; null to choose one.</summary>
    public string? Index { get; init; }

    /// <summary>The condition of the client. Unless an index narrows it down, the query is a scan.</summary>
    public string? Where { get; init; }

    /// <summary>A further condition, which needs no index.</summary>
    public string? Scope { get; init; }

    /// <summary>The members that order the results; null for the order of the index.</summary>
    public string? Order { get; init; }

    /// <summary>A JSON object with the values of missing members.</summary>
    public string? Defaults { get; init; }

    /// <summary>The member to add up. The result then has no keys.</summary>
    public string? Sum { get; init; }

    /// <summary>True for the number of matches instead of their keys.</summary>
    public bool Counts { get; init; }

    /// <summary>The operand whose values each get their own total; null for one total.</summary>
    public string? Group { get; init; }

    /// <summary>The most documents that a scan may read for one answer.</summary>
    public int Budget { get; init; }

    /// <summary>True to reverse the order.</summary>
    public bool IsDescending { get; init; }

    internal FirstValues? First { get; init; }
}

/// <summary>A range of <see cref="IndexValue"/>s for the first member of a named index.</summary>
internal sealed record FirstValues(ReadOnlyMemory<byte> Low, ReadOnlyMemory<byte> High, TimeOrder Times)
{
    private static readonly Form<ReadOnlyMemory<byte>> Bound = Bytes(2 * QueryJson.BytesMax).Where(bound => !bound.IsEmpty, "a value");

    public static readonly Form<FirstValues> Form = Fields(
        Bound, Bound, Flag,
        (low, high, isByText) => new FirstValues(low, high, isByText ? TimeOrder.ByText : TimeOrder.ByMoment),
        first => (first.Low, first.High, first.Times == TimeOrder.ByText));
}
