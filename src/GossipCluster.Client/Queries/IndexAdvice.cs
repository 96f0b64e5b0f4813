namespace GossipCluster.Client.Queries;

/// <summary>Turns the name of an index that a node proposes into the C# that declares it.</summary>
internal static class IndexAdvice
{
    public static string For(string? index, Type type, IReadOnlyList<QueryMember> used)
    {
        if (index is null)
        {
            return $"No index of members can narrow this query of {type.Name}. Add a condition with == or list.Contains. "
                + $"Or index only its results, with DocumentIndex.On<{type.Name}>(its order).Where(its condition). "
                + "Or read a whole index, with QueryOptions.Index.";
        }

        var line = PartsOf(index, used) switch
        {
            _ when index == IndexQuery.KeyIndex => "documents.AddKeyIndexAsync()",
            { } parts => $"documents.AddIndexAsync({DeclarationOf(type, parts)})",
            _ => $"store.AddIndexesAsync(bucketType, [{Scalars.Of(index).GetRawText()}])",
        };
        return $"No index fits this query of {type.Name}. Declare one: await {line};";
    }

    /// <summary>Null if the name has a part that no expression names, such as a discriminator.</summary>
    private static List<Part>? PartsOf(string index, IReadOnlyList<QueryMember> used)
    {
        if (used.FirstOrDefault(member => member.Indexed == new Subject(index)) is { } only) return [new Part(only, Descends: false)];

        var candidates = used.SelectMany(member => (Part[])[new(member, Descends: false), new(member, Descends: true)]).ToList();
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

    private static string LambdaOf(QueryMember member) =>
        LambdaOf(member, member.Subject.IgnoresCase ? $"{member.Receiver}.ToLowerInvariant()" : member.Source);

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
