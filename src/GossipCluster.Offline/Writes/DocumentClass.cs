using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Client;
using GossipCluster.Json;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Writes;

/// <summary>The class that an edit was made with. It must still be able to read the document afterwards.</summary>
/// <remarks>It first reads an excerpt with shortened collections, so that a write does not get slower as they grow.</remarks>
internal sealed class DocumentClass(Type type, DocumentJson json)
{
    // A converter can read a short array as one value, such as a point.
    private const int ExcerptElementsMax = 4;

    /// <summary>Returns a refusal if the class could read the document only before the edit.</summary>
    /// <param name="draft">Has run this edit and nothing else.</param>
    /// <param name="edit">The edit.</param>
    public Refusal? Check(DocumentDraft draft, Step edit)
    {
        var tokens = edit.ParseEdit().Steps.SelectMany(write => JsonPointer.TokensOf(write.Pointer)).ToHashSet(StringComparer.Ordinal);
        if (ErrorOf(ExcerptOf(draft.Document, type, tokens)) is null) return null;

        draft.Undo();
        var wasReadable = ErrorOf(ExcerptOf(draft.Document, type, tokens)) is null && ErrorOf(draft.Document) is null;
        draft.Apply(edit, checksGuards: false);
        if (!wasReadable || ErrorOf(draft.Document) is not { } error) return null;

        var message = $"The document '{edit.Key}' cannot be changed, because the class {type.Name} could not read the result: {error}";
        return new Refusal(Problem.DocumentMismatch, message);
    }

    private string? ErrorOf(JsonNode? document)
    {
        try
        {
            if (document is not null) json.Read(document, type);
            return null;
        }
        catch (Exception unreadable)
        {
            // The application's constructors, setters and converters can throw anything.
            return unreadable.Message;
        }
    }

    /// <summary>Copies a value with only the first elements of arrays, and only the named entries of dictionaries.</summary>
    private JsonNode? ExcerptOf(JsonNode? value, Type? readAs, HashSet<string> tokens)
    {
        if (value is null or JsonValue) return value?.DeepClone();

        var contract = readAs is not null && json.Options.TryGetTypeInfo(readAs, out var known) ? known : null;
        if (value is JsonArray elements)
        {
            // An edit can change what an element is matched by, so it could be any.
            var count = tokens.Any(token => ElementMatch.IsToken(token)) ? elements.Count : ExcerptElementsMax;
            return new JsonArray([.. elements.Take(count).Select(element => ExcerptOf(element, contract?.ElementType, tokens))]);
        }

        var members = value.AsObject();
        var kept = contract?.Kind == JsonTypeInfoKind.Dictionary
            ? tokens.Select(JsonPointer.Unescape).Distinct(StringComparer.Ordinal).Where(members.ContainsKey)
            : members.Select(member => member.Key);
        return new JsonObject(kept.Select(name => KeyValuePair.Create(name, ExcerptOf(members[name], TypeOf(name), tokens))));

        Type? TypeOf(string name) => contract?.ElementType
            ?? contract?.Properties.FirstOrDefault(member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.PropertyType;
    }
}
