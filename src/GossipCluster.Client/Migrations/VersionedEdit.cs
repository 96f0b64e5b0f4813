using System.Globalization;
using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Json;

namespace GossipCluster.Client;

/// <summary>Decides whether a document needs a migration, and runs the callback on it.</summary>
/// <remarks>The version is a member of the class. A hidden one would be dropped by a put, and be missing in new documents.</remarks>
internal sealed class VersionedEdit<T>(DocumentJson json, LambdaExpression version, int from, int to, Func<T, T> edit)
    where T : class
{
    private readonly string _name = NameOf(version, json);
    private readonly Lock _gate = new();

    /// <summary>The name of the version in the JSON.</summary>
    public string Member => _name;

    /// <summary>Whether the documents can be of any class. The serializer would read most of those as an empty object.</summary>
    public bool ChecksClass { get; init; }

    private StringComparer Names => json.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;

    /// <summary>Returns null if the document has the new version, or belongs to another subclass.</summary>
    public MigrationSteps? StepsFor(JsonElement document, string place)
    {
        var stored = JsonObject.Create(document)!;
        if (VersionIn(stored) >= to || IsOfOtherSubclass(stored, place)) return null;

        lock (_gate)
        {
            var (edited, difference) = ObjectEdit.Run<T>(document, initial: null, CheckAndEdit, json, place);
            return new MigrationSteps(stored, difference, ChangesByVersion(json.Write(edited), place));
        }

        T CheckAndEdit(T value)
        {
            if (ChecksClass) RequireSharedMember(stored, value);
            RequireOldVersion(json.Write(value));
            return edit(value);
        }
    }

    private static string NameOf(LambdaExpression version, DocumentJson json) =>
        DocumentMember.Of(version, json).Pointer.Split('/') is [_, var token]
            ? JsonPointer.Unescape(token)
            : throw new ArgumentException($"'{version}' is nested. The version must be a member of {typeof(T).Name}.", nameof(version));

    private bool IsOfOtherSubclass(JsonObject stored, string place) =>
        json.DiscriminatorOf(typeof(T)) is { } name && stored[name] is { } kind && !JsonNode.DeepEquals(kind, AsRead(stored, place)[name]);

    private void RequireSharedMember(JsonObject stored, T value)
    {
        var names = stored.Select(member => member.Key).Except([_name, "id"], StringComparer.OrdinalIgnoreCase).ToList();
        var declared = json.ContractOf(typeof(T)).Properties.Select(property => property.Name);
        var known = declared.Concat(json.Write(value).Select(member => member.Key));
        if (names.Count == 0 || names.Intersect(known, Names).Any()) return;

        throw new InvalidOperationException(
            $"The document seems to be no {typeof(T).Name}, because it has none of its members. "
            + "Name the keys of that class with MigrationOptions.KeyPrefix. An empty prefix names all keys.");
    }

    private void RequireOldVersion(JsonObject read)
    {
        var found = VersionIn(read);
        if (found == from) return;

        throw new InvalidOperationException(found < to
            ? $"The document has version {found}, but this migration is for version {from}."
            : $"The document is not migrated, but {typeof(T).Name} reads its '{_name}' as {found}. "
                + "Remove that default from the class, and assign the version where you create a document.");
    }

    /// <summary>The version is set in the JSON, because an immutable class has no setter for it.</summary>
    private Dictionary<string, JsonNode?> ChangesByVersion(JsonObject edited, string place)
    {
        var before = AsRead(edited, place);
        edited[_name] = to;
        var after = AsRead(edited, place);
        if (VersionIn(after) != to)
            throw new InvalidOperationException($"{typeof(T).Name} does not read '{_name}' from the document. Give that member a setter.");

        return after
            .Where(member => member.Key == _name || !JsonNode.DeepEquals(member.Value, before[member.Key]))
            .ToDictionary(member => DocumentMember.PointerTo(string.Empty, member.Key), member => member.Value, StringComparer.Ordinal);
    }

    private JsonObject AsRead(JsonObject document, string place) =>
        json.Write(json.Read<T>(JsonElement.Parse(document.ToJsonString()), place));

    private long VersionIn(JsonObject document)
    {
        var text = document[SpellingOf(_name, document)]?.ToString() ?? "0";
        return long.TryParse(text, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new InvalidOperationException($"The document's '{_name}' is not an integer.");
    }

    private string SpellingOf(string name, JsonObject document) =>
        document.Select(member => member.Key).FirstOrDefault(key => Names.Equals(key, name), name);
}
