using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

/// <summary>The members that <c>ReferenceHandler.Preserve</c> adds.</summary>
internal static class StoredReferences
{
    public const string Values = "$values";

    private const string Id = "$id";
    private const string Reference = "$ref";

    public static JsonObject? FirstIn(JsonNode? value) => ObjectsIn(value).FirstOrDefault(one => one.ContainsKey(Reference));

    /// <summary>Ids count the objects of one write, so they cannot merge with those of another.</summary>
    public static void RequireNone(JsonNode? value, string root = "")
    {
        if (FirstIn(value) is not { } reference) return;

        throw new NotSupportedException(
            $"'{root}{StoredObjects.PointerOf(reference)}' refers to another object of the document (ReferenceHandler.Preserve), so "
            + "the document can only be put whole. To edit it, store an id in that member, or mark the member with [JsonIgnore].");
    }

    /// <summary>A copy as a node would return it: with members in the order of their names, except inside arrays.</summary>
    public static JsonNode? InStoredOrder(JsonNode? value) => value is JsonObject members
        ? new JsonObject(members
            .OrderBy(member => member.Key, StringComparer.Ordinal)
            .Select(member => KeyValuePair.Create(member.Key, InStoredOrder(member.Value))))
        : value?.DeepClone();

    /// <summary>In this copy, each object stands in front of the references to it again.</summary>
    public static JsonNode? InReadingOrder(JsonNode? stored)
    {
        var unwritten = new Dictionary<string, JsonObject>(StringComparer.Ordinal);
        foreach (var one in ObjectsIn(stored).Where(one => one[Id] is not null)) unwritten[one[Id]!.ToString()] = one;
        var hasReferences = FirstIn(stored) is not null;
        return Copy(stored);

        JsonNode? Copy(JsonNode? node)
        {
            if (node is JsonArray elements) return new JsonArray([.. elements.Select(Copy)]);
            if (node is not JsonObject members) return node?.DeepClone();

            // Edits of 0.5 can have left an id twice.
            if (!hasReferences) return members[Values] is { } values ? Copy(values) : CopyAll(members.Where(member => member.Key != Id));
            if ((members[Reference] ?? members[Id])?.ToString() is not { } id) return CopyAll(members);
            return unwritten.Remove(id, out var target) ? CopyAll(target) : new JsonObject { [Reference] = id };
        }

        JsonObject CopyAll(IEnumerable<KeyValuePair<string, JsonNode?>> members)
        {
            RuntimeHelpers.EnsureSufficientExecutionStack();
            return new JsonObject(members.Select(member => KeyValuePair.Create(member.Key, Copy(member.Value))));
        }
    }

    private static IEnumerable<JsonObject> ObjectsIn(JsonNode? value) => value switch
    {
        JsonObject members => members.SelectMany(member => ObjectsIn(member.Value)).Prepend(members),
        JsonArray elements => elements.SelectMany(ObjectsIn),
        _ => [],
    };
}
