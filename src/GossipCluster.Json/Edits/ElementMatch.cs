using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Json.Edits;

/// <summary>A token of a pointer that names elements of an array: <c>~={"id":7}</c>, or <c>~="green"#2</c>.</summary>
/// <param name="pattern">An object matches each object that has these members. Anything else matches an equal value.</param>
/// <param name="number">Which of the matching elements is meant, from 1. With 0, a remove takes all, and other steps the first.</param>
internal sealed class ElementMatch(JsonNode? pattern, int number = 0)
{
    private const string Prefix = "~=";

    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    public JsonNode? Pattern => pattern;

    public int Number => number;

    /// <summary>The text of the match, escaped for a pointer.</summary>
    public string Token
    {
        get
        {
            var json = JsonPointer.Escape(pattern?.ToJsonString(Readable) ?? "null");
            return number == 0 ? Prefix + json : string.Create(CultureInfo.InvariantCulture, $"{Prefix}{json}#{number}");
        }
    }

    /// <summary>True if an escaped token is meant as a match. No name starts like that, because its tilde would be escaped.</summary>
    public static bool IsToken(ReadOnlySpan<char> token) => token.StartsWith(Prefix, StringComparison.Ordinal);

    /// <inheritdoc cref="IsToken(ReadOnlySpan{char})"/>
    public static bool IsToken(ReadOnlySpan<byte> token) => token.StartsWith("~="u8);

    /// <summary>True if a pointer leads to or into an element.</summary>
    public static bool IsIn(ReadOnlySpan<char> pointer) => pointer.Contains($"/{Prefix}", StringComparison.Ordinal);

    /// <summary>Checks the escapes and the number of a token. The <paramref name="json"/> is still escaped, and not checked.</summary>
    public static bool TrySplit(ReadOnlySpan<byte> token, out Range json, out int number)
    {
        json = Prefix.Length..;
        number = 0;
        if (!IsToken(token) || token.Contains((byte)'/')) return false;
        if (token[json].Count((byte)'~') != token.Count("~0"u8) + token.Count("~1"u8)) return false;

        // No JSON text ends with a number sign and digits.
        var sign = token.LastIndexOfAnyExceptInRange((byte)'0', (byte)'9');
        if (token[sign] != '#') return true;

        json = Prefix.Length..sign;
        var digits = token[(sign + 1)..];
        return digits is [not (byte)'0', ..] && int.TryParse(digits, CultureInfo.InvariantCulture, out number);
    }

    /// <summary>Reads an escaped token; null if it is no valid match.</summary>
    public static ElementMatch? Parse(string token)
    {
        var bytes = Encoding.UTF8.GetBytes(token);
        if (!TrySplit(bytes, out var range, out var number)) return null;

        try
        {
            var json = JsonPointer.Unescape(Encoding.UTF8.GetString(bytes.AsSpan(range)));
            return new ElementMatch(JsonNode.Parse(json, documentOptions: Strict), number);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The pointer to the element in this array.</summary>
    public string PointerIn(string array) => $"{array}/{Token}";

    /// <summary>True if an element fits the pattern, whatever its number.</summary>
    public bool Matches(JsonNode? element)
    {
        if (pattern is not JsonObject wanted) return JsonNode.DeepEquals(pattern, element);
        return element is JsonObject members
            && wanted.All(member => members.TryGetPropertyValue(member.Key, out var value) && JsonNode.DeepEquals(member.Value, value));
    }

    /// <summary>The positions of the elements that a remove takes.</summary>
    public IEnumerable<int> IndexesIn(IList<JsonNode?> elements) => IndexesAmong(Enumerable.Range(0, elements.Count), elements);

    /// <summary>The same, if no element outside some ascending positions can match.</summary>
    public IEnumerable<int> IndexesAmong(IEnumerable<int> candidates, IList<JsonNode?> elements)
    {
        var matching = candidates.Where(index => Matches(elements[index]));
        return number == 0 ? matching : matching.Skip(number - 1).Take(1);
    }

    /// <summary>The position of the element that other steps take, or -1.</summary>
    public int IndexIn(IList<JsonNode?> elements) => IndexesIn(elements).FirstOrDefault(-1);

    public override string ToString() => Token;
}
