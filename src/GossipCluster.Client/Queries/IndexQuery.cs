using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

/// <summary>Which entries of an index to find: one value, a prefix, or a range. Without any of these, all.</summary>
/// <remarks>A bound or prefix that is null is not set.</remarks>
public sealed record IndexQuery
{
    /// <summary>The name of the index that orders the keys. A bucket type of any data type can have it.</summary>
    public const string KeyIndex = "$key";

    internal static readonly IndexQuery All = new();

    private readonly bool _hasEqualTo;

    /// <summary>Only this value. If you set it to null, the query finds the members that are null.</summary>
    public object? EqualTo
    {
        get;
        init
        {
            field = value;
            _hasEqualTo = true;
        }
    }

    /// <summary>Only strings that start with this text.</summary>
    public string? Prefix { get; init; }

    /// <summary>Only this value and greater ones.</summary>
    public object? From { get; init; }

    /// <summary>Only greater values.</summary>
    public object? Above { get; init; }

    /// <summary>Only this value and smaller ones.</summary>
    public object? To { get; init; }

    /// <summary>Only smaller values.</summary>
    public object? Below { get; init; }

    /// <summary>True returns the greatest value first.</summary>
    public bool Descending { get; init; }

    /// <summary>The most results in one page.</summary>
    /// <value>1 to 1,000. Default: 100.</value>
    public int PageSize { get; init; } = 100;

    /// <summary>The <see cref="QueryPage{T}.Next"/> of an earlier page of the same query. It works on every node.</summary>
    public string? After { get; init; }

    /// <inheritdoc cref="ReadOptions.R"/>
    public Quorum R { get; init; }

    /// <inheritdoc cref="ReadOptions.PR"/>
    public Quorum PR { get; init; }

    /// <inheritdoc cref="ReadOptions.Timeout"/>
    public TimeSpan? Timeout { get; init; }

    /// <summary>How many results a node leaves out before the page. Only a <see cref="DocumentQuery{T}"/> sends it.</summary>
    internal int Skip { get; init; }

    internal bool SelectsAll => !_hasEqualTo && (Prefix ?? From ?? Above ?? To ?? Below) is null;

    internal IndexQuery WithValues(Func<object?, JsonNode?> write)
    {
        var range = this with { From = Bound(From), Above = Bound(Above), To = Bound(To), Below = Bound(Below) };
        return _hasEqualTo ? range with { EqualTo = write(EqualTo) } : range;

        JsonNode? Bound(object? value)
        {
            var json = write(value);
            var sortsByValue = value is TimeSpan or Enum or int or long or decimal or double;
            if (!sortsByValue || json?.GetValueKind() != JsonValueKind.String) return json;

            throw new NotSupportedException(
                $"This {value!.GetType().Name} is stored as text, which has another order. For a range, index a member with a number.");
        }
    }

    internal string Query(string index)
    {
        Func<object?, string> textOf = index == KeyIndex ? KeyOf : JsonOf;
        return QueryText.Of(
            ("index", index), ("eq", _hasEqualTo ? textOf(EqualTo) : null), ("prefix", Prefix),
            ("from", Bound(From)), ("above", Bound(Above)), ("to", Bound(To)), ("below", Bound(Below)),
            ("descending", Descending ? "true" : null), ("limit", PageSize), ("after", string.IsNullOrEmpty(After) ? null : After),
            ("r", R.Value), ("pr", PR.Value), ("timeout", Timeout));

        string? Bound(object? value) => value is null ? null : textOf(value);
    }

    private static string KeyOf(object? value) =>
        value as string ?? throw new ArgumentException("The values in a query of keys must be strings.", nameof(value));

    private static string JsonOf(object? value) => value switch
    {
        null => "null",
        bool flag => flag ? "true" : "false",
        string text => JsonValue.Create(text).ToJsonString(),
        JsonValue scalar => scalar.ToJsonString(),
        int or long or decimal or double => Convert.ToString(value, CultureInfo.InvariantCulture)!,
        _ => throw new ArgumentException("An index has only strings, numbers, booleans and null.", nameof(value)),
    };
}
