using System.Diagnostics;
using System.Text.Json;

namespace GossipCluster.Client.Queries;

/// <summary>Decides a condition for values that the client has, such as the defaults of a class.</summary>
internal static class ConditionCheck
{
    /// <param name="condition">The condition.</param>
    /// <param name="valueAt">The value at a pointer; undefined if it is missing.</param>
    public static bool Holds(this Condition condition, Func<string, JsonElement> valueAt) => condition switch
    {
        Condition.And all => Array.TrueForAll(all.Parts, part => part.Holds(valueAt)),
        Condition.Or any => Array.Exists(any.Parts, part => part.Holds(valueAt)),
        Condition.Not not => !not.Inner.Holds(valueAt),
        Condition.Test test => Passes(test, valueAt(test.Subject.Pointer)),
        _ => throw new UnreachableException(condition.GetType().Name),
    };

    private static bool Passes(Condition.Test test, JsonElement value)
    {
        var ignoresCase = test.Subject.IgnoresCase;
        var isArray = value.ValueKind == JsonValueKind.Array;
        return test switch
        {
            Condition.Missing => value.ValueKind == JsonValueKind.Undefined,
            Condition.SomeElement some => isArray && value.EnumerateArray().Any(one => some.Inner.Holds(pointer => Find(one, pointer))),
            _ when isArray => value.EnumerateArray().Any(element => Passes(test, element)),
            Condition.In list => Array.Exists(list.Values, one => Scalars.Compare(value, one, ignoresCase) == 0),
            Condition.Bound bound => Scalars.Compare(value, bound.Value, ignoresCase) is { } order && bound.Side.Admits(order),
            Condition.Prefix prefix => value.ValueKind == JsonValueKind.String && Scalars.Fold(value.GetString()!, ignoresCase)
                .StartsWith(Scalars.Fold(prefix.Text, ignoresCase), StringComparison.Ordinal),
            _ => throw new UnreachableException(test.GetType().Name),
        };
    }

    private static JsonElement Find(JsonElement value, string pointer)
    {
        foreach (var token in pointer.Split('/').Skip(1))
        {
            var name = token.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal);
            if (value.ValueKind != JsonValueKind.Object || !value.TryGetProperty(name, out var member)) return default;
            value = member;
        }

        return value;
    }
}
