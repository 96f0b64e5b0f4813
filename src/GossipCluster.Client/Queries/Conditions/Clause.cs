using System.Text.Json;

namespace GossipCluster.Client.Queries;

/// <summary>A condition on stored JSON, as a query spells it. It knows neither classes nor who runs it.</summary>
/// <remarks>Combine conditions with the methods, which fold constants and keep the tree flat.</remarks>
internal abstract record Clause
{
    public static Clause True { get; } = new And([]);

    public static Clause False { get; } = new Or([]);

    public bool IsTrue => this is And { Parts: [] };

    public bool IsFalse => this is Or { Parts: [] };

    public static Clause Of(bool holds) => holds ? True : False;

    public static Clause OneOf(Subject subject, params IEnumerable<JsonElement> values) =>
        values.DistinctBy(value => value.GetRawText(), StringComparer.Ordinal).ToArray() is [_, ..] some ? new In(subject, some) : False;

    public static Clause AllOf(params IEnumerable<Clause> conditions)
    {
        var parts = conditions.SelectMany(one => one is And all ? all.Parts : [one]).ToArray();
        if (Array.Exists(parts, part => part.IsFalse)) return False;
        return parts is [var only] ? only : new And(parts);
    }

    public static Clause AnyOf(params IEnumerable<Clause> conditions)
    {
        var flat = conditions.SelectMany(one => one is Or any ? any.Parts : [one]).ToList();
        if (flat.Exists(part => part.IsTrue)) return True;

        var lists = flat.OfType<In>().GroupBy(test => test.Subject, (subject, all) => OneOf(subject, all.SelectMany(one => one.Values)));
        Clause[] parts = [.. lists, .. flat.Where(part => part is not In)];
        return parts is [var only] ? only : new Or(parts);
    }

    public Clause Negated() => this switch
    {
        And all => AnyOf(all.Parts.Select(part => part.Negated())),
        Or any => AllOf(any.Parts.Select(part => part.Negated())),
        Not not => not.Inner,
        _ => new Not((Test)this),
    };

    /// <summary>The tests, without those on elements.</summary>
    public IEnumerable<Test> Tests() => this switch
    {
        And all => all.Parts.SelectMany(part => part.Tests()),
        Or any => any.Parts.SelectMany(part => part.Tests()),
        Not not => [not.Inner],
        _ => [(Test)this],
    };

    public sealed record And(Clause[] Parts) : Clause;

    public sealed record Or(Clause[] Parts) : Clause;

    public sealed record Not(Test Inner) : Clause;

    public abstract record Test(Subject Subject) : Clause;

    /// <summary>The member, or an element of it, equals one of some scalars.</summary>
    public sealed record In(Subject Subject, JsonElement[] Values) : Test(Subject);

    /// <summary>The member is on one side of a value, and of the same kind.</summary>
    public sealed record Bound(Subject Subject, Side Side, JsonElement Value) : Test(Subject);

    public sealed record Prefix(Subject Subject, string Text) : Test(Subject);

    /// <summary>The member has a text inside, or at its end.</summary>
    public sealed record HasText(Subject Subject, string Text, bool IsAtEnd) : Test(Subject);

    /// <summary>The member is on one side of another member. Without a side, they are equal.</summary>
    public sealed record Comparison(Subject Subject, Side? Side, Subject Other) : Test(Subject);

    /// <summary>The member is absent, or its parent is absent or null.</summary>
    public sealed record Missing(Subject Subject) : Test(Subject);

    public sealed record SomeElement(Subject Subject, Clause Inner) : Test(Subject);
}

/// <summary>Which values a bound admits.</summary>
internal readonly record struct Side(bool IsAbove, bool IncludesBound)
{
    /// <summary>The test in a condition.</summary>
    public string Name => (IsAbove, IncludesBound) switch
    {
        (true, true) => "from",
        (true, false) => "above",
        (false, true) => "to",
        (false, false) => "below",
    };

    /// <summary>The side on which the bound lies, seen from the admitted values.</summary>
    public Side Opposite => this with { IsAbove = !IsAbove };

    /// <summary>Takes the result of comparing a value with the bound.</summary>
    public bool Admits(int comparison) => comparison == 0 ? IncludesBound : (comparison > 0) == IsAbove;
}
