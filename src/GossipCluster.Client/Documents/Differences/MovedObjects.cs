using System.Text.Json;

namespace GossipCluster.Client.Differences;

/// <summary>An object as the edit has read it, and as it is stored.</summary>
internal sealed record StoredObject(Snapshot Read, Lazy<JsonElement> Stored)
{
    public bool HasUnknown => StoredValues.HasUnknown(Stored.Value, Read);
}

/// <summary>Finds the objects that a callback has moved to another place, so that their unknown members can follow.</summary>
/// <remarks>An instance is known by itself. A struct, or a copy by <c>with</c>, is known by a key or value that occurs once.</remarks>
internal sealed class MovedObjects(JsonElement stored, Snapshot before, Snapshot after)
{
    private readonly Lazy<bool> _isAsWritten = new(() => stored.IsMissing() || stored.IsSame(before.Json));
    private Dictionary<object, StoredObject>? _byInstance;
    private ILookup<(ClassShape, string)?, StoredObject>? _byMark;
    private ILookup<(ClassShape, string)?, Snapshot>? _editedByMark;

    /// <summary>False if the document is stored as its class writes it, so that nothing is unknown.</summary>
    public bool MayExist => !_isAsWritten.Value;

    private List<StoredObject> All => field ??= [.. ObjectsIn(before, new Lazy<JsonElement>(stored))];

    /// <summary>Null if the object is new, or still has the place of <paramref name="replaced"/>.</summary>
    public StoredObject? OriginOf(Snapshot edited, Snapshot replaced)
    {
        if (edited.Shape?.IsClass != true || ReferenceEquals(edited, after) || !edited.IsAssignedOver(replaced) || !MayExist) return null;

        var origin = ByInstance(edited) ?? ByMark(edited);
        return origin is null || ReferenceEquals(origin.Read, replaced) || origin.Stored.Value.IsMissing() ? null : origin;
    }

    private static (ClassShape, string)? MarkOf(Snapshot value)
    {
        if (ElementIdentity.HasGivenKey(value)) return (value.Shape!, ElementIdentity.KeyOf(value)!);
        return value.Instance is ValueType ? (value.Shape!, value.Json.GetRawText()) : null;
    }

    private static IEnumerable<StoredObject> ObjectsIn(Snapshot read, Lazy<JsonElement> stored)
    {
        if (read.Instance is null || read.IsComputed) yield break;
        if (read.Shape?.IsClass == true) yield return new StoredObject(read, stored);

        foreach (var inner in PartsOf(read, stored).SelectMany(part => ObjectsIn(part.Read, part.Stored))) yield return inner;
    }

    /// <summary>Finding a stored element reads its whole array again, so that waits until one has moved.</summary>
    private static IEnumerable<StoredObject> PartsOf(Snapshot read, Lazy<JsonElement> stored)
    {
        var members = new Lazy<StoredMembers?>(() => stored.Value.ValueKind == read.Kind ? new StoredMembers(stored.Value, read) : null);
        var origins = new Lazy<ElementOrigins?>(() => stored.Value.ValueKind == read.Kind ? new ElementOrigins(stored.Value, read) : null);
        return read.Kind == JsonValueKind.Array
            ? read.Elements.Select((element, index) => new StoredObject(element, new(() => origins.Value?.ValueOf(index) ?? default)))
            : read.Members.Select(member => new StoredObject(member.Value, new(() => members.Value?.Find(member.Key).Value ?? default)));
    }

    private StoredObject? ByInstance(Snapshot edited)
    {
        _byInstance ??= All
            .DistinctBy(one => one.Read.Instance, ReferenceEqualityComparer.Instance)
            .ToDictionary<StoredObject, object>(one => one.Read.Instance!, ReferenceEqualityComparer.Instance);
        return edited.Instance is null ? null : _byInstance.GetValueOrDefault(edited.Instance);
    }

    private StoredObject? ByMark(Snapshot edited)
    {
        if (MarkOf(edited) is not { } mark) return null;

        _byMark ??= All.ToLookup(one => MarkOf(one.Read));
        if (_byMark[mark].ToList() is not [var only]) return null;

        _editedByMark ??= ObjectsIn(after, new Lazy<JsonElement>(stored)).Select(one => one.Read).ToLookup(MarkOf);
        return _editedByMark[mark].Count() == 1 ? only : null;
    }
}
