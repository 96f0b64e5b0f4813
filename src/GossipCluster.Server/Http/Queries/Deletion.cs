using System.Text.Json;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Queries;

/// <summary>A key to delete, and the tag that its value must still have; null for any value.</summary>
internal readonly record struct DoomedKey(string Name, ulong? Tag);

/// <summary>The body of a request that deletes many keys. Without a query and without documents, it means the whole bucket.</summary>
internal sealed record Deletion
{
    public const int BodyBytesMax = 2 << 20;

    private const int DocumentsMax = 1_000;

    private static readonly string[] OfQuery = ["where", "scope", "defaults", "budget"];

    // A member that is null or misspelled must never select more keys.
    private static readonly Refusal BadForm = Refusal.BadParameter(
        "Nothing was deleted. The body must be an object with exactly one of \"all\":true, the object where, and the object documents. "
        + "The first two can have a limit, and where can have scope, defaults and budget.");

    private static readonly Refusal BadDocuments =
        Refusal.BadParameter($"Nothing was deleted. 'documents' must have at most {DocumentsMax} keys, each with the etag of a read.");

    public QueryParameters? Query { get; private init; }

    public IReadOnlyList<DoomedKey>? Documents { get; private init; }

    /// <summary>The request ends after it has deleted so many keys.</summary>
    public long Limit { get; private init; } = long.MaxValue;

    public static Refusal? Parse(ReadOnlySpan<byte> body, out Deletion deletion)
    {
        deletion = new Deletion();
        try
        {
            var json = JsonElement.Parse(QueryParameters.WithoutMark(body), new JsonDocumentOptions { AllowDuplicateProperties = false });
            return json.ValueKind == JsonValueKind.Object ? Parse(json, ref deletion) : BadForm;
        }
        catch (Exception invalid) when (invalid is JsonException or InvalidOperationException)
        {
            return Refusal.BadJson(invalid.Message);
        }
    }

    private static Refusal? Parse(JsonElement json, ref Deletion deletion)
    {
        var members = json.EnumerateObject().Where(member => member.Name != "limit").ToList();
        if (json.TryGetProperty("limit", out var limit))
        {
            if (limit.ValueKind != JsonValueKind.Number || !limit.TryGetInt64(out var count) || count < 1)
                return Refusal.BadParameter("Nothing was deleted. 'limit' must be an integer of 1 or more.");
            deletion = deletion with { Limit = count };
        }

        if (members is [{ Name: "all", Value.ValueKind: JsonValueKind.True }]) return null;
        if (members is [{ Name: "documents", Value.ValueKind: JsonValueKind.Object } listed] && deletion.Limit == long.MaxValue)
            return ParseDocuments(listed.Value, ref deletion);

        var others = members.Select(member => member.Name).Except([.. OfQuery, "all", "documents"], StringComparer.Ordinal);
        if (others.FirstOrDefault() is { } unknown)
            return BadForm with { Sentence = $"A deletion has no member '{unknown}'. {BadForm.Sentence}" };

        var hasWhere = members.Exists(member => member is { Name: "where", Value.ValueKind: JsonValueKind.Object });
        if (!hasWhere || !members.TrueForAll(member => OfQuery.Contains(member.Name) && member.Value.ValueKind != JsonValueKind.Null))
            return BadForm;

        var query = new QueryParameters();
        deletion = deletion with { Query = query };
        return members.Select(member => query.Add(member, index: null)).FirstOrDefault(refusal => refusal is not null);
    }

    private static Refusal? ParseDocuments(JsonElement json, ref Deletion deletion)
    {
        if (json.GetPropertyCount() > DocumentsMax) return BadDocuments;

        List<DoomedKey> keys = [];
        foreach (var member in json.EnumerateObject())
        {
            var header = member.Value.ValueKind == JsonValueKind.String ? $"\"{member.Value.GetString()!.Trim('"')}\"" : "?";
            if (Conditions.Parse(header, ifNoneMatchTags: default, out var conditions) is not null) return BadDocuments;
            if (conditions.IfMatch is not [var tag and not ValueTag.Any]) return BadDocuments;
            keys.Add(new DoomedKey(member.Name, tag));
        }

        deletion = deletion with { Documents = keys };
        return null;
    }
}
