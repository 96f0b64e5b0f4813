using System.Diagnostics;
using GossipCluster.Client.Queries;

namespace GossipCluster.Offline.Queries;

/// <summary>A <see cref="Condition"/> whose values are ranges, so that an index can answer it as well as a document.</summary>
internal abstract record Filter
{
    /// <summary>The filters that must all hold.</summary>
    public Filter[] Terms => this is All all ? all.Parts : [this];

    public static Filter Of(Condition condition) => condition switch
    {
        Condition.And all => AllOf(all.Parts),
        Condition.Or any => EitherOf(Array.ConvertAll(any.Parts, Of)),
        Condition.Not not => new Not(Of(not.Inner)),
        Condition.SomeElement some => new SomeElement(some.Subject.Pointer, Of(some.Inner)),
        Condition.Test test => new Test(test.Subject, ValuesOf(test)),
        _ => throw new UnreachableException(condition.GetType().Name),
    };

    public bool Holds(Candidate candidate) => this switch
    {
        Test test => candidate.ValuesOf(test.Subject).Exists(test.Values.Contains),
        Not not => !not.Inner.Holds(candidate),
        All all => Array.TrueForAll(all.Parts, part => part.Holds(candidate)),
        Either either => Array.Exists(either.Parts, part => part.Holds(candidate)),
        SomeElement some => ElementsOf(candidate, some.Pointer).Any(some.Inner.Holds),
        _ => throw new UnreachableException(GetType().Name),
    };

    /// <summary>A filter that each match passes too. It only combines tests of members, which indexes can look up.</summary>
    /// <param name="list">The pointer of the array whose elements this filter tests.</param>
    public Filter Widened(string list = "") => this switch
    {
        Test test => test with { Subject = test.Subject with { Pointer = list + test.Subject.Pointer } },
        Not { Inner: Test test } => new Test(test.Subject, test.Values.Complement()).Widened(list),
        All all => new All(Array.ConvertAll(all.Parts, part => part.Widened(list))),
        Either either => new Either(Array.ConvertAll(either.Parts, part => part.Widened(list))),
        SomeElement { Pointer.Length: > 0 } some => some.Inner.Widened(list + some.Pointer),
        _ => new All([]),
    };

    /// <summary>The members of a <see cref="Widened"/> filter.</summary>
    public IEnumerable<Subject> Subjects() => this switch
    {
        All all => all.Parts.SelectMany(part => part.Subjects()),
        Either either => either.Parts.SelectMany(part => part.Subjects()),
        _ => [((Test)this).Subject],
    };

    /// <summary>As on a node, the bounds of one member form one range.</summary>
    private static Filter AllOf(Condition[] parts)
    {
        var ranges = parts.OfType<Condition.Bound>().GroupBy(
            bound => bound.Subject,
            (subject, bounds) => new Test(subject, bounds.Select(ValuesOf).Aggregate((one, other) => one.Intersect(other))));
        Filter[] terms = [.. ranges, .. parts.Where(part => part is not Condition.Bound).Select(Of)];
        return terms is [var only] ? only : new All(terms);
    }

    private static Filter EitherOf(Filter[] parts)
    {
        var tests = parts.OfType<Test>().GroupBy(
            test => test.Subject, (subject, all) => new Test(subject, ValueRanges.Union(all.Select(test => test.Values))));
        Filter[] alternatives = [.. tests, .. parts.Where(part => part is not Test)];
        return alternatives is [var only] ? only : new Either(alternatives);
    }

    private static ValueRanges ValuesOf(Condition.Test test) => test switch
    {
        Condition.In list => ValueRanges.Of(list.Values.Select(value => SortValue.Of(value, test.Subject.IgnoresCase))),
        Condition.Bound bound => ValueRanges.Beyond(SortValue.Of(bound.Value, test.Subject.IgnoresCase), bound.Side),
        Condition.Prefix prefix => ValueRanges.WithPrefix(SortValue.OfText(prefix.Text, test.Subject.IgnoresCase)),
        Condition.Missing => ValueRanges.Missing,
        _ => throw new UnreachableException(test.GetType().Name),
    };

    private static IEnumerable<Candidate> ElementsOf(Candidate owner, string pointer) => JsonMembers.At(owner.Json, pointer)
        .Where(JsonMembers.HasElements)
        .SelectMany(array => array.EnumerateArray())
        .Select(element => Candidate.Of(owner.Key, element));

    /// <summary>One of the member's values is in a set.</summary>
    public sealed record Test(Subject Subject, ValueRanges Values) : Filter;

    public sealed record Not(Filter Inner) : Filter;

    public sealed record All(Filter[] Parts) : Filter;

    public sealed record Either(Filter[] Parts) : Filter;

    public sealed record SomeElement(string Pointer, Filter Inner) : Filter;
}
