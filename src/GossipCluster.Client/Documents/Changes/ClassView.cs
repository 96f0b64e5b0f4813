using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Stored values as a class sees them: read, and written again.</summary>
internal sealed class ClassView(DocumentJson json)
{
    /// <summary>Compares two values that the class has written. A time has several spellings, and a set has no order.</summary>
    public static bool AreEqual(JsonNode? one, JsonNode? other, JsonTypeInfo contract)
    {
        if (JsonNode.DeepEquals(one, other)) return true;
        if (one is JsonArray some && other is JsonArray others && CollectionAccess.IsSet(contract.Type))
            return TextsOf(some).SetEquals(TextsOf(others));
        if (one is not JsonValue || other is not JsonValue || !contract.Type.IsValueType) return false;
        return ValueOf(one) is { } value && value.Equals(ValueOf(other));

        static HashSet<string?> TextsOf(JsonArray set) => set.Select(element => element?.ToJsonString()).ToHashSet(StringComparer.Ordinal);

        object? ValueOf(JsonNode node) => ClassSamples.OrNull(() => node.Deserialize(contract)) switch
        {
            DateTime { Kind: DateTimeKind.Local } time => time.ToUniversalTime(),
            var read => read,
        };
    }

    /// <summary>A value that the class cannot read stays as it is.</summary>
    public JsonNode? Of(JsonNode? stored, JsonTypeInfo contract) => ClassSamples.OrNull(() =>
    {
        var value = contract.Kind == JsonTypeInfoKind.None ? stored.Deserialize(contract) : json.Read(stored, contract.Type);
        return json.Write(value, contract, string.Empty);
    }) ?? stored?.DeepClone();

    /// <summary>Reads a member of a stored object. Returns false if the object is of another class, or that is unknown.</summary>
    public bool TryRead(JsonObject owner, Type declared, StoredMember member, out JsonNode? value)
    {
        value = null;
        if (ClassSamples.OrNull(() => json.Read(owner, declared)) is { } read)
        {
            if (!member.Owner.Contract.Type.IsInstanceOfType(read)) return false;

            value = json.Write(member.Property.Get!(read), member.Contract, string.Empty);
            return true;
        }

        // Another member does not fit the class. That need not stop a change of this one.
        if (owner.Any(stored => member.Owner.Find(stored.Key) == member)) return false;
        if (!member.Owner.Constants.TryGetValue(member.Name, out var constant)) return false;

        value = constant?.DeepClone();
        return true;
    }

    /// <summary>The stored elements that the class would find, each with a match by which a node finds it.</summary>
    public IEnumerable<(JsonNode? Node, ElementMatch Match)> Find(JsonArray elements, DocumentMember element)
    {
        var wanted = element.Match!;
        var names = (wanted.Pattern as JsonObject ?? []).Select(member => member.Key).ToList();
        var hasExact = wanted.IndexIn(elements) >= 0;
        foreach (var (index, node) in elements.Index())
        {
            // The array spells these values as the class does, so most elements need not be read.
            var isComplete = hasExact && (node is not JsonObject members || names.TrueForAll(members.ContainsKey));
            if (wanted.Matches(node)) yield return (node, wanted);
            else if (!isComplete && Matches(node, element)) yield return (node, MatchOf(elements, index, names));
        }
    }

    private static ElementMatch MatchOf(JsonArray elements, int index, List<string> names)
    {
        var pattern = elements[index];
        if (pattern is JsonObject members)
        {
            var named = members.Where(member => names.Contains(member.Key, StringComparer.OrdinalIgnoreCase)).ToList();
            var marks = named.Count == names.Count ? named : members.Where(member => member.Value is JsonValue);
            pattern = new JsonObject(marks.Select(member => KeyValuePair.Create(member.Key, member.Value?.DeepClone())));
        }

        return new ElementMatch(pattern, number: elements.Take(index + 1).Count(new ElementMatch(pattern).Matches));
    }

    private bool Matches(JsonNode? stored, DocumentMember element)
    {
        var pattern = element.Match!.Pattern;
        if (pattern is not JsonObject wanted || stored is not JsonObject members || element.Contract.Kind != JsonTypeInfoKind.Object)
        {
            return AreEqual(Of(stored, element.Contract), pattern, element.Contract)
                || (stored is JsonValue && pattern is JsonValue && element.Parent!.AreSameKeys(stored.ToString(), pattern.ToString()));
        }

        var owner = json.ClassOf(Hierarchies.ContractFor(members, element.Contract).Type);
        return wanted.All(one => owner.Find(one.Key) is { } member
            ? TryRead(members, element.Contract.Type, member, out var value) && AreEqual(value, one.Value, member.Contract)
            : JsonNode.DeepEquals(members[one.Key] ?? Of(members, element.Contract)![one.Key], one.Value));
    }
}
