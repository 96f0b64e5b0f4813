using System.Collections.Frozen;
using System.Globalization;
using System.Text;
using System.Text.Json;
using GossipCluster.Documents.Indexes;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Queries;

/// <summary>The parameters of a query, from its URL and from its JSON body.</summary>
internal sealed class QueryParameters
{
    public const int BodyBytesMax = 64 << 10;

    private static readonly string[] OnlyInUrl = ["r", "pr", "regions", "timeout"];
    private static readonly string[] Bounds = ["eq", "from", "above", "to", "below"];

    /// <summary>All parameters of the route.</summary>
    public static readonly string[] Names =
    [
        "index", "prefix", .. Bounds, "descending", "limit", "after", "values",
        "where", "scope", "order", "defaults", "count", "sum", "stats", "group", "skip", "budget", "etags", .. OnlyInUrl,
    ];

    // A query can have one parameter of each row.
    private static readonly string[][] Alternatives =
    [
        ["eq", "prefix", "from", "above"], ["eq", "prefix", "to", "below"], ["order", "descending"], ["index", "group"], ["skip", "after"],
    ];

    private static readonly FrozenSet<string> Spellings = Names.ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    // The keys are spelled as in Names.
    private readonly Dictionary<string, string> _texts = new(StringComparer.Ordinal);

    public bool HasBounds => _texts.ContainsKey("prefix") || Array.Exists(Bounds, _texts.ContainsKey);

    public string? this[string name] => _texts.GetValueOrDefault(name);

    /// <summary>Null if it is absent, or neither true nor false.</summary>
    public bool? Flag(string name) => bool.TryParse(this[name], out var flag) ? flag : null;

    /// <summary>Reads a parameter that is a whole number. If it is absent, the result is <paramref name="standard"/>.</summary>
    public bool TryNumber(string name, int standard, out int number)
    {
        number = standard;
        return this[name] is not { } text || int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
    }

    public Refusal? AddUrl(IQueryCollection url)
    {
        foreach (var (name, values) in url)
        {
            foreach (var value in values)
            {
                if (Add(name, value ?? string.Empty) is { } refusal) return refusal;
            }
        }

        return null;
    }

    /// <summary>Leaves out a byte order mark.</summary>
    public static ReadOnlySpan<byte> WithoutMark(ReadOnlySpan<byte> body) =>
        body.StartsWith(Encoding.UTF8.Preamble) ? body[Encoding.UTF8.Preamble.Length..] : body;

    public Refusal? AddBody(ReadOnlySpan<byte> body)
    {
        try
        {
            var json = JsonElement.Parse(WithoutMark(body));
            if (json.ValueKind != JsonValueKind.Object) return Refusal.BadParameter("The body of a query must be a JSON object.");

            var named = json.EnumerateObject().Where(member => member.Name.Equals("index", StringComparison.OrdinalIgnoreCase));
            var index = named.Select(member => member.Value.ToString()).FirstOrDefault(this["index"]);
            return json.EnumerateObject().Select(member => Add(member, index)).FirstOrDefault(refusal => refusal is not null);
        }
        catch (Exception invalid) when (invalid is JsonException or InvalidOperationException)
        {
            return new Refusal(400, "bad-json", $"Couldn't decode JSON: {invalid.Message}");
        }
    }

    /// <summary>The bound of a member keeps its quotes, so that "42" stays a string.</summary>
    public Refusal? Add(JsonProperty member, string? index)
    {
        if (OnlyInUrl.Contains(member.Name, StringComparer.OrdinalIgnoreCase))
            return Refusal.BadParameter($"Send '{member.Name}' in the URL of the query.");

        var isBound = Bounds.Contains(member.Name, StringComparer.OrdinalIgnoreCase);
        if (isBound && member.Value.ValueKind is JsonValueKind.Array or JsonValueKind.Object)
            return Refusal.BadParameter($"'{member.Name}' must be one value. For several, use 'where' with 'in'.");

        var isJson = isBound && index != IndexList.Keys;
        if (!isJson && member.Value.ValueKind == JsonValueKind.Null) return null;
        return Add(member.Name, isJson ? member.Value.GetRawText() : member.Value.ToString());
    }

    /// <summary>Other routes ignore unknown parameters. Here, a misspelled bound would select keys that the client does not mean.</summary>
    private Refusal? Add(string name, string text)
    {
        if (!Spellings.TryGetValue(name, out var spelled))
            return Refusal.BadParameter($"A query has no parameter '{name}'. It has {string.Join(", ", Names)}.");
        if (!_texts.TryAdd(spelled, text)) return Refusal.BadParameter($"A query can have '{spelled}' only once.");
        if (spelled is "descending" or "values" or "count" or "stats" or "etags" && Flag(spelled) is null)
            return Refusal.BadParameter($"'{spelled}' must be true or false.");

        foreach (var names in Alternatives)
        {
            if (names.Contains(spelled) && Array.FindAll(names, _texts.ContainsKey) is [var one, var other, ..])
                return Refusal.BadParameter($"A query cannot have both '{one}' and '{other}'.");
        }

        return null;
    }
}
