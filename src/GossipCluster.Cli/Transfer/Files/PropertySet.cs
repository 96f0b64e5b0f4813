using System.Text.Json;
using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Some properties of a bucket type or a bucket, with the names and values of the HTTP API.</summary>
/// <remarks>The data type, <c>atomic</c> and the indexes have their own members. A copy of a retired type is not retired.</remarks>
internal sealed class PropertySet
{
    private const int ValueLengthMax = 32;

    private readonly SortedDictionary<string, JsonElement> _values = new(StringComparer.Ordinal);

    private PropertySet(IEnumerable<KeyValuePair<string, JsonElement>> values)
    {
        foreach (var (name, value) in values) _values[name] = value;
    }

    public static PropertySet None { get; } = new([]);

    /// <summary>All properties that an export keeps, with the values of a new type. Such a type has no <c>ttl</c>.</summary>
    public static PropertySet Defaults { get; } = new(MembersOf(JsonElement.Parse("""
        {
          "n_val":3, "r":"quorum", "pr":0, "w":"quorum", "dw":"quorum", "pw":0, "node_confirms":0, "notfound_ok":true, "basic_quorum":false,
          "ttl":null, "evict":false, "decide":"auto", "multi":"any", "regions":"local", "priority":0, "retry_window":300,
          "hll_precision":14, "scan_budget":100000, "storage":"memory"
        }
        """)));

    /// <summary>The same, with the values that the built-in type <c>caches</c> has in a new cluster.</summary>
    public static PropertySet DefaultsOfCaches { get; } = OfAnswer(JsonElement.Parse("""{"ttl":0, "evict":true}"""));

    public IReadOnlyDictionary<string, JsonElement> Values => _values;

    public bool IsEmpty => _values.Count == 0;

    public int? Ttl => _values.GetValueOrDefault("ttl") is { ValueKind: JsonValueKind.Number } ttl ? ttl.GetInt32() : null;

    /// <summary>All properties, from the answer of a node. It omits some that have their defaults.</summary>
    public static PropertySet OfAnswer(JsonElement props) =>
        new([.. Defaults._values, .. MembersOf(props).Where(member => Defaults._values.ContainsKey(member.Key))]);

    /// <summary>Checks the names and the form. The node checks the values.</summary>
    /// <exception cref="InvalidDataException">These are no properties.</exception>
    public static PropertySet OfFile(JsonElement json, string what)
    {
        foreach (var member in JsonValues.Fields(json, what))
        {
            if (!Defaults._values.ContainsKey(member.Name))
                throw new InvalidDataException($"{what} has the unknown property {Excerpt.Quote(member.Name)}.");

            var isValid = member.Value.ValueKind switch
            {
                JsonValueKind.Number => member.Value.TryGetInt32(out var number) && number >= 0,
                JsonValueKind.String or JsonValueKind.True or JsonValueKind.False => member.Value.ToString().Length <= ValueLengthMax,
                _ => false,
            };
            if (!isValid) throw new InvalidDataException($"{member.Name} in {what} cannot be {Excerpt.Quote(member.Value.GetRawText())}.");
        }

        // The copy does not keep the whole line in memory.
        return new PropertySet(MembersOf(JsonSerializer.SerializeToElement(json)));
    }

    /// <summary>Those that the other set lacks, or has with another value.</summary>
    public PropertySet Except(PropertySet other) =>
        new(_values.Where(one => !other._values.TryGetValue(one.Key, out var value) || !JsonElement.DeepEquals(one.Value, value)));

    public PropertySet Without(params IEnumerable<string> names) => new(_values.ExceptBy(names, one => one.Key, StringComparer.Ordinal));

    public string ToJson() => JsonSerializer.Serialize(_values);

    /// <summary>The form that <c>gossip types set</c> takes.</summary>
    public override string ToString() =>
        Printable.Line(string.Join(' ', _values.Select(one => $"{one.Key}={one.Value.GetRawText().Trim('"')}")));

    private static IEnumerable<KeyValuePair<string, JsonElement>> MembersOf(JsonElement json) =>
        json.EnumerateObject().Select(member => KeyValuePair.Create(member.Name, member.Value));
}
