using System.Text.Json;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Json;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Finds the key of a JSON object.</summary>
/// <param name="names">The members that have it. Each can be a pointer.</param>
internal sealed class JsonKey(NameList names)
{
    /// <param name="document">The object as the file has it, because a pointer can lead into a wrapper of MongoDB.</param>
    /// <param name="isFirst">True for the first object of the file.</param>
    /// <exception cref="InvalidDataException">A member is missing, or cannot be a key.</exception>
    public string Of(JsonElement document, bool isFirst)
    {
        var values = names.Resolve(name => Find(document, name) is not null)
            .Select(name => Find(document, name) ?? Find(document, name.Trim()) ?? throw NoKey(document, name, isFirst))
            .Select(value => value.ValueKind == JsonValueKind.Object ? ExtendedJson.Unwrap(value) : value)
            .ToList();
        if (values is [{ ValueKind: JsonValueKind.Null } only]) throw Unfit(only);
        return DocumentKeys.Combine([.. values.SelectMany(PartsOf)]);
    }

    private static JsonElement? Find(JsonElement document, string name)
    {
        var value = document;
        foreach (var step in PathOf(name))
        {
            if (value.ValueKind != JsonValueKind.Object || !value.TryGetProperty(step, out var member)) return null;
            value = member;
        }

        return value;
    }

    private static IEnumerable<string> PathOf(string name)
    {
        if (!name.StartsWith('/')) return [name];
        return JsonPointer.TokensOf(name).Select(JsonPointer.Unescape);
    }

    private static IEnumerable<string> PartsOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => [JsonValues.Text(value, "The key")],
        JsonValueKind.Object when value.GetPropertyCount() > 0 => value.EnumerateObject().SelectMany(member => PartsOf(member.Value)),
        JsonValueKind.Object or JsonValueKind.Array => throw Unfit(value),
        _ => [value.GetRawText()],
    };

    private static InvalidDataException Unfit(JsonElement value) =>
        new($"The key must be a string or a number, or an object with such members, not {Excerpt.Quote(value.GetRawText())}.");

    private static InvalidDataException NoKey(JsonElement document, string name, bool isFirst)
    {
        var members = document.EnumerateObject();
        var present = Excerpt.Quote(string.Join(", ", members.Select(member => member.Name)));
        var problem = $"The object has no member {Excerpt.Quote(name)} for its key. It has {present}.";
        if (document.TryGetProperty("_id", out _)) return new InvalidDataException($"{problem} For MongoDB's ids, use --key _id.");

        var mayBeEnvelope = isFirst && members.Any(member => member.Value.ValueKind == JsonValueKind.Array);
        var advice = mayBeEnvelope ? " If the documents are in an array inside it, save that array as a file: jq .MEMBER" : null;
        return new InvalidDataException(problem + advice);
    }
}
