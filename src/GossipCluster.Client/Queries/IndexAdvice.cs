namespace GossipCluster.Client.Queries;

/// <summary>Turns the name of an index that a node proposes into the C# that declares it.</summary>
internal static class IndexAdvice
{
    public static string For(string? index, string bucketType, Type type, Search search, IReadOnlyList<QueryMember> used)
    {
        var query = $"this query of {type.Name} in the bucket type '{bucketType}'";
        if (index is null)
        {
            var cure = HasAlternatives(search.Where, used)
                ? "Alternatives with || need one member in common. Run one query for each, or add a condition with &&."
                : "Add a condition with == or list.Contains.";
            return $"No index of members can narrow {query}. {cure} "
                + $"Or index only its results, with DocumentIndex.On<{type.Name}>(its order).Where(its condition). "
                + WholeIndexFor(search.Order, type, used);
        }

        return $"No index fits {query}. Declare one: await {CallFor(index, bucketType, type, used)};";
    }

    /// <summary>The advice if a scan would read too many documents.</summary>
    public static string ForScan(string? index, string bucketType, Type type, IReadOnlyList<QueryMember> used)
    {
        var cure = index is null
            ? "Or add a condition that an index can look up, such as ==."
            : $"Or declare an index: await {CallFor(index, bucketType, type, used)};";
        return $"No index fits this query of {type.Name} in the bucket type '{bucketType}', and a scan would read more documents than "
            + $"its budget. Raise QueryOptions.Budget. {cure}";
    }

    private static string CallFor(string index, string bucketType, Type type, IReadOnlyList<QueryMember> all) => PartsOf(index, all) switch
    {
        _ when index == IndexQuery.KeyIndex => "documents.AddKeyIndexAsync()",
        { } parts => $"documents.AddIndexAsync({DeclarationOf(type, parts)})",
        _ => $"store.AddIndexesAsync({Scalars.Of(bucketType).GetRawText()}, [{Scalars.Of(index).GetRawText()}])",
    };

    /// <summary>The condition of one nested member also has alternatives, but those test its parents.</summary>
    private static bool HasAlternatives(Clause condition, IReadOnlyList<QueryMember> used)
    {
        if (condition is Clause.And all) return Array.Exists(all.Parts, part => HasAlternatives(part, used));

        var tested = condition.Tests().Select(test => test.Subject.Pointer);
        var named = used.Select(member => (member.Collection ?? member).Subject.Pointer);
        return tested.Intersect(named, StringComparer.Ordinal).Skip(1).Any();
    }

    private static string WholeIndexFor(IReadOnlyList<SortPart> order, Type type, IReadOnlyList<QueryMember> used)
    {
        if (order.Count == 0) return "Or read a whole index, with QueryOptions.Index.";

        var name = "IndexQuery.KeyIndex";
        if (order[0].Subject != Subject.Key)
        {
            var parts = order.Select(part => new Part(used.Last(member => member.Subject == part.Subject), part.Descends));
            name = $"{DeclarationOf(type, [.. parts])}.ToName()";
        }

        return $"Or declare the index of its order, and read all of it: .With(new QueryOptions {{ Index = {name} }})";
    }

    /// <summary>Null if the name has a part that no expression names, such as a discriminator.</summary>
    private static List<Part>? PartsOf(string index, IReadOnlyList<QueryMember> used)
    {
        if (used.FirstOrDefault(member => member.Indexed == new Subject(index)) is { } only) return [new Part(only, Descends: false)];

        // No lambda names the rank of an enum. An id that is stored as an object is indexed by its member.
        var named = used.Where(member => member.Function is null ? member.Wrapped is null : !member.Type.IsEnum);
        var candidates = named.SelectMany(member => (Part[])[new(member, Descends: false), new(member, Descends: true)]).ToList();
        var rest = (index.StartsWith('(') ? index[1..^1] : index) + ",";
        List<Part> parts = [];
        while (candidates.Find(part => rest.StartsWith($"{part.Text},", StringComparison.Ordinal)) is { } next)
        {
            parts.Add(next);
            rest = rest[(next.Text.Length + 1)..];
        }

        // The condition of a nested member also tests its parent for null, which is not worth a part.
        var isDone = rest.Length == 0 || parts.Exists(part => part.Text.Contains($"{rest[..^1]}/", StringComparison.Ordinal));
        return isDone ? parts : null;
    }

    /// <summary>An index is read in both directions, so its first member can always ascend.</summary>
    private static string DeclarationOf(Type type, List<Part> parts)
    {
        var leading = parts.TakeWhile(Ascends).Select(part => LambdaOf(part.Member));
        var others = parts.SkipWhile(Ascends).Select(part => $".ThenBy{(Ascends(part) ? null : "Descending")}({LambdaOf(part.Member)})");
        return $"DocumentIndex.On<{type.Name}>({string.Join(", ", leading)}){string.Concat(others)}";

        bool Ascends(Part part) => part.Descends == parts[0].Descends;
    }

    private static string LambdaOf(QueryMember member) => LambdaOf(member, member.ValueSource);

    private static string LambdaOf(QueryMember member, string body)
    {
        var lambda = $"{member.Parameter.Name ?? "x"} => {body}";
        return member.Collection is { } collection ? LambdaOf(collection, $"{collection.Receiver}.Select({lambda})") : lambda;
    }

    private sealed record Part(QueryMember Member, bool Descends)
    {
        public string Text { get; } = QuerySyntax.TextOf(new SortPart(Member.Indexed, Descends));
    }
}
