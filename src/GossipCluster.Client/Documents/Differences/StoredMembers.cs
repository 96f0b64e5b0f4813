using System.Text.Json;

namespace GossipCluster.Client.Differences;

/// <summary>Finds the members of an object in its stored form, where a name can have another case.</summary>
internal sealed class StoredMembers
{
    private readonly Snapshot _read;
    private readonly Dictionary<string, JsonElement> _values;
    private readonly Dictionary<string, string>? _otherNames;
    private readonly ILookup<string, string>? _spellings;

    /// <param name="stored">The stored object.</param>
    /// <param name="read">The same object as its class reads it.</param>
    public StoredMembers(JsonElement stored, Snapshot read)
    {
        _read = read;
        _values = new(stored.GetPropertyCount(), StringComparer.Ordinal);
        foreach (var member in stored.EnumerateObject())
        {
            var name = read.Shape?.NameOf(member) ?? member.Name;
            _values[name] = member.Value;
            if (read.Members.ContainsKey(name)) continue;

            _otherNames ??= new(StringComparer.OrdinalIgnoreCase);
            _otherNames[name] = name;
        }

        if (_otherNames is not null && read.KeyComparer is { } comparer) _spellings = _values.Keys.ToLookup(name => name, comparer);
    }

    /// <summary>True if the object was read as another class than the stored one, for example as its base.</summary>
    public bool IsOtherKind => _values.TryGetValue(_read.Discriminator, out var kind) && !kind.IsSame(_read[_read.Discriminator].Json);

    /// <summary>Of several spellings of one key, a dictionary reads only the value of the last.</summary>
    public IEnumerable<string> HiddenSpellingsOf(string name) => _spellings?[name].SkipLast(1) ?? [];

    /// <summary>The stored name and value of a member. If it is not stored, the value is missing.</summary>
    public (string Name, JsonElement Value) Find(string name)
    {
        if (_spellings is not null && _read.Members.ContainsKey(name)) name = _spellings[name].LastOrDefault(name);
        if (_values.TryGetValue(name, out var value)) return (name, value);

        var isExact = _read.Shape is { IsClass: true, Contract.Options.PropertyNameCaseInsensitive: false };
        return !isExact && _otherNames?.GetValueOrDefault(name) is { } other ? (other, _values[other]) : (name, default);
    }

    public Place PlaceOf(string name, Place owner)
    {
        var (storedName, value) = Find(name);
        return owner.Member(storedName, value);
    }

    /// <summary>The members that the class does not know.</summary>
    public IEnumerable<KeyValuePair<string, JsonElement>> Unknown()
    {
        if (_otherNames is null) return [];

        var known = _read.Members.Keys.Select(name => Find(name).Name).ToHashSet(StringComparer.Ordinal);
        return _values.Where(member => !known.Contains(member.Key));
    }
}
