using System.Text.Json;

namespace GossipCluster.Client.Queries;

/// <summary>A condition on stored JSON. It knows neither classes nor who runs it.</summary>
/// <remarks>Combine conditions with the methods, which fold constants and keep the tree flat.</remarks>
internal abstract record Condition
{
    public static Condition True { get; } = new And([]);

    public static Condition False { get; } = new Or([]);

    public bool IsTrue => this is And { Parts: [] };

    public bool IsFalse => this is Or { Parts: [] };

    public static Condition Of(bool holds) => holds ? True : False;

    public static Condition OneOf(Subject subject, params IEnumerable<JsonElement> values) =>
        values.DistinctBy(value => value.GetRawText(), StringComparer.Ordinal).ToArray() is [_, ..] some ? new In(subject, some) : False;

    public static Condition AllOf(params IEnumerable<Condition> conditions)
    {
        var parts = conditions.SelectMany(one => one is And all ? all.Parts : [one]).ToArray();
        if (Array.Exists(parts, part => part.IsFalse)) return False;
        return parts is [var only] ? only : new And(parts);
    }

    public static Condition AnyOf(params IEnumerable<Condition> conditions)
    {
        var flat = conditions.SelectMany(one => one is Or any ? any.Parts : [one]).ToList();
        if (flat.Exists(part => part.IsTrue)) return True;

        var lists = flat.OfType<In>().GroupBy(test => test.Subject, (subject, all) => OneOf(subject, all.SelectMany(one => one.Values)));
        Condition[] parts = [.. lists, .. flat.Where(part => part is not In)];
        return parts is [var only] ? only : new Or(parts);
    }

    public Condition Negated() => this switch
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

    public sealed record And(Condition[] Parts) : Condition;

    public sealed record Or(Condition[] Parts) : Condition;

    public sealed record Not(Test Inner) : Condition;

    public abstract record Test(Subject Subject) : Condition;

    /// <summary>The member, or an element of it, equals one of some scalars.</summary>
    public sealed record In(Subject Subject, JsonElement[] Values) : Test(Subject);

    /// <summary>The member is on one side of a value, and of the same kind.</summary>
    public sealed record Bound(Subject Subject, Side Side, JsonElement Value) : Test(Subject);

    public sealed record Prefix(Subject Subject, string Text) : Test(Subject);

    /// <summary>The member is absent, or its parent is absent or null.</summary>
    public sealed record Missing(Subject Subject) : Test(Subject);

    public sealed record SomeElement(Subject Subject, Condition Inner) : Test(Subject);
}

/// <summary>Which values a bound admits.</summary>
internal readonly record struct Side(bool IsAbove, bool IncludesBound)
{
    /// <summary>Takes the result of comparing a value with the bound.</summary>
    public bool Admits(int comparison) => comparison == 0 ? IncludesBound : (comparison > 0) == IsAbove;
}
