using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries.Scans;
using GossipCluster.Json;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Queries;

/// <summary>Reads a <see cref="Search"/>, and finds the indexes that can answer it.</summary>
public sealed class QueryPlanner
{
    private readonly Search _search;
    private readonly Condition _where;
    private readonly Condition _scope;
    private readonly Condition _all;
    private readonly MemberDefaults _defaults;
    private readonly IndexedMember? _sum;
    private readonly Total? _sumOfDefault;

    private readonly Operand? _group;
    private readonly IndexNeeds _needs;
    private readonly List<IndexPart> _givenOrder;
    private readonly List<IndexPart> _order;

    /// <summary>Reads the texts of a search.</summary>
    /// <exception cref="FormatException">One of them is invalid. The message is a sentence for the client.</exception>
    public QueryPlanner(Search search)
    {
        ArgumentNullException.ThrowIfNull(search);
        _search = search;
        _defaults = Read("defaults", search.Defaults, MemberDefaults.Parse) ?? MemberDefaults.None;
        _where = Read("where", search.Where, text => ConditionParser.Parse(text, _defaults)) ?? Condition.True;
        _scope = Read("scope", search.Scope, text => ConditionParser.Parse(text, _defaults)) ?? Condition.True;
        _sum = Read("sum", search.Sum, ParseMember);
        _sumOfDefault = Total.OfMember(_defaults[_sum]);
        _all = new Condition.All([.. TestOfFirst(search), .. _where.Terms, .. _scope.Terms]);
        _group = Read("group", search.Group, ParseGroup);
        _needs = new IndexNeeds(_all);
        _givenOrder = Read("order", search.Order, ParseOrder) ?? [];
        _order = Effective(_givenOrder);
    }

    /// <summary>The name of an index that would fit; null if no index can narrow down the condition.</summary>
    public string? FittingIndex
    {
        get
        {
            var needs = _where.Needs.Where(need => need.Operand.Member is not null).OrderBy(need => !need.Values.IsList).ToList();
            var ordering = OrderingParts;
            var listed = needs.Where(need => need.Values.IsList && !ordering.Exists(part => part.Operand.IsSameAs(need.Operand)));
            var ranged = needs.Where(need => !need.Values.IsList && _order.Count == 0).Take(1);
            var leading = listed.Concat(ranged).Select(need => need.Operand.ToString()).Distinct(StringComparer.Ordinal).ToList();
            var trailing = ordering.ConvertAll(part => part.ToString());

            // Long lists for several members can have too many combinations.
            var counts = Enumerable.Range(0, Math.Min(leading.Count, IndexShape.PartsMax - trailing.Count) + 1).Reverse();
            var names = counts.Select(count => NameOf([.. leading.Take(count), .. trailing]));
            return names.FirstOrDefault(name => PlanFor(IndexShape.Of(name), isNamed: false) is not null);
        }
    }

    /// <summary>The indexes that would let a scan read fewer documents, beginning with the best.</summary>
    public IEnumerable<string> HelpfulIndexes
    {
        get
        {
            var alternatives = _where.Terms.OfType<Condition.Either>().SelectMany(either => either.Parts);
            var tests = _where.Needs.Concat(alternatives.SelectMany(part => part.Needs.Take(1)));
            var needs = tests.Where(need => need.Operand.Member is not null);
            string?[] names =
            [
                FittingIndex,
                .. needs.OrderBy(need => !need.Values.IsList).Select(need => NameOf([need.Operand.ToString()])),
                NameOf([.. OrderingParts.Select(part => part.ToString())]),
            ];
            return names.OfType<string>().Where(name => name != IndexList.Keys || _order.Count > 0).Distinct(StringComparer.Ordinal);
        }
    }

    /// <summary>What the search tests and sorts by, without its values.</summary>
    public string Outline
    {
        get
        {
            var members = _where.Members.Select(member => member.Identity).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal);
            (string Word, string Text)[] parts =
                [("where", string.Join(',', members)), ("order", string.Join(',', _order)), ("group", $"{_group}")];
            var named = parts.Where(part => part.Text.Length > 0).Select(part => $"{part.Word} {part.Text}");
            return string.Join(' ', named.DefaultIfEmpty("all"));
        }
    }

    /// <summary>True if nodes of 0.6 cannot read the search, even if an index fits it.</summary>
    public bool IsComputed => _group is not null || _all.IsComputed || _givenOrder.Exists(part => part.Operand.IsComputed);

    /// <summary>True if an index with the order is read backwards. Its keys always ascend.</summary>
    private bool IsReversed => _order is [.., { Operand.Member: null } key] ? key.IsDescending : _order is [{ IsDescending: true }, ..];

    /// <summary>The parts of that index.</summary>
    private List<IndexPart> OrderingParts =>
        [.. from part in _order where part.Operand.Member is not null select part with { IsDescending = part.IsDescending != IsReversed }];

    private bool IsNeverMet => _all.Terms.Any(term => term is Condition.Either { Parts: [] } or Condition.Test { Values.Ranges: [] });

    /// <summary>A plan for each index that fits, beginning with the best.</summary>
    public IReadOnlyList<QueryPlan> PlansFor(IndexList indexes)
    {
        ArgumentNullException.ThrowIfNull(indexes);
        if (_group is not null) return [];

        var shapes = indexes.Shapes.Where(shape => _search.Index is null || _search.Index == shape.Name);
        var plans = shapes.Select(shape => PlanFor(shape, isNamed: _search.Index is not null)).OfType<QueryPlan>();
        return [.. plans.OrderBy(plan => (-plan.Path.Narrowing, plan.ReadsToTest, plan.Path.Shape.Parts.Count))];
    }

    /// <summary>The plan that needs no index. Its order is that of an index with just the members of the order.</summary>
    public QueryPlan Scan()
    {
        var path = new IndexPath(IndexShape.OfOrder(OrderingParts), lists: [], range: null)
        {
            IsDescending = IsReversed != _search.IsDescending,
            IsEmpty = IsNeverMet,
            Defaults = _order.ConvertAll(part => DefaultOf(part.Operand)),
        };

        // A test for listed values rejects the most documents, which then need no other test.
        var condition = new Condition.All([.. _all.Terms.OrderBy(term => term is not Condition.Test { Values.IsList: true })]);
        return new QueryPlan(_search with { Index = null }, path, condition)
        {
            Summed = _sum,
            SumOfDefault = _sumOfDefault,
            Grouped = _group is null ? null : new GroupedBy(_group, _defaults[_group.Member]),
        };
    }

    /// <summary>Null if the index does not fit.</summary>
    internal QueryPlan? PlanFor(IndexShape shape, bool isNamed)
    {
        if (shape.Defaults is not null || (!isNamed && !_all.Implies(shape.Where))) return null;
        if ((PathIn(shape, _order) ?? PathIn(shape, _givenOrder)) is not { } path) return null;

        var narrows = _where.Terms.Count == 0 || path.IsEmpty || !_scope.Implies(shape.Where)
            || path.Tests.Any(test => _where.Needs.Any(need => need.Operand.IsSameAs(test.Operand)));
        if (!isNamed && !narrows) return null;

        var condition = isNamed ? new Condition.All([.. _all.Terms, .. shape.Where.Terms]) : _all;
        var named = _search with { Index = shape.Name, Budget = 0 };
        return new QueryPlan(named, path, condition)
        {
            Summed = _sum,
            SumOfDefault = _sumOfDefault,
            IsComputed = IsComputed || shape.IsComputed,
        };
    }

    private static string NameOf(string[] parts) => parts switch
    {
        [] => IndexList.Keys,
        [var only] when !only.StartsWith('"') && !only.StartsWith("desc(", StringComparison.Ordinal) => only,
        _ => $"({string.Join(',', parts)})",
    };

    private static T? Read<T>(string name, string? text, Func<string, T> parse)
        where T : class
    {
        try
        {
            return text is null ? null : parse(text);
        }
        catch (FormatException invalid)
        {
            throw new FormatException($"'{name}' is invalid: {invalid.Message}.", invalid);
        }
    }

    private static IndexedMember ParseMember(string text) =>
        JsonPointer.IsValid(text) ? new IndexedMember(text) : throw new FormatException("it must be a JSON pointer such as /total");

    private static Operand ParseGroup(string text)
    {
        var reader = new PartReader(text);
        var operand = reader.ReadOperand();
        reader.End();
        return operand with { KeepsSpelling = true };
    }

    private static List<IndexPart> ParseOrder(string text)
    {
        var reader = new PartReader(text);
        var parts = IndexPart.ReadAll(reader);
        reader.End();
        return parts;
    }

    private static IEnumerable<Condition> TestOfFirst(Search search)
    {
        if (search is not { First: { } first, Index: { } index }) return [];

        var shape = IndexShape.Of(index);
        var operand = shape.Parts is [var part, ..] ? part.Operand : Operand.OfKey;
        if (shape.OnlyMember is not null) operand = operand with { Times = first.Times };
        return [new Condition.Test(operand, ValueSet.Between(first.Low.ToArray(), first.High.ToArray()))];
    }

    /// <summary>Leaves out the parts that cannot change the order. A total needs none.</summary>
    private List<IndexPart> Effective(List<IndexPart> order)
    {
        List<IndexPart> effective = [];
        if (_search.Counts || _sum is not null || _group is not null) return effective;

        foreach (var part in order)
        {
            var isDecided = effective.Exists(earlier => earlier.Operand.Member is null || earlier.Operand.IsSameAs(part.Operand));
            if (!isDecided && !IsConstant(part.Operand)) effective.Add(part);
        }

        return effective;
    }

    private bool IsConstant(Operand operand) => _needs.Of(operand)?.Values is { IsList: true } values
        && (DefaultOf(operand) is { } standard && values.Contains(standard) ? values.Except(ValueSet.Missing) : values).Ranges.Count == 1;

    private byte[]? DefaultOf(Operand operand) => _defaults[operand.Member] is { IsEmpty: false } text ? operand.ResultOf(text) : null;

    /// <summary>Fixes as many leading members as the order allows. Null if the index lacks the order.</summary>
    private IndexPath? PathIn(IndexShape shape, List<IndexPart> order)
    {
        // A query with only bounds keeps its value in the cursor.
        var lists = _search is { First: not null, Order: null, Where: null } ? [] : _needs.ListsFor(shape);
        for (var count = lists.Count; count >= 0; count--)
        {
            List<IndexPart> rest = [.. shape.Parts.Skip(count), new IndexPart(Operand.OfKey)];
            if (DirectionOf(rest, order) is not { } isDescending) continue;

            return new IndexPath(shape, lists[..count], _needs.RangeAfter(lists[..count], shape))
            {
                IsDescending = isDescending != _search.IsDescending,
                IsEmpty = IsNeverMet,
                Defaults = order.ConvertAll(part => DefaultOf(part.Operand)),
            };
        }

        return null;
    }

    /// <summary>True if the parts give the order when they are read backwards; null if they give it in neither direction.</summary>
    private static bool? DirectionOf(List<IndexPart> parts, List<IndexPart> order)
    {
        if (order.Count == 0) return false;
        if (order.Count > parts.Count) return null;

        var isDescending = order[0].IsDescending != parts[0].IsDescending;
        foreach (var (wanted, part) in order.Zip(parts))
        {
            if (!wanted.Operand.IsSameAs(part.Operand) || (wanted.IsDescending != part.IsDescending) != isDescending) return null;
        }

        return isDescending;
    }
}
