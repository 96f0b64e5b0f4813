using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client.Differences;

/// <summary>A value as its class writes it, with the instance that it comes from. Another instance later means an assignment.</summary>
internal sealed class Snapshot(JsonElement json, object? instance, ClassShape? declared, MemberShape? member = null)
{
    private static readonly ConditionalWeakTable<Type, StrongBox<bool>> SetTypes = [];

    private OrderedDictionary<string, Snapshot>? _members;
    private Snapshot[]? _elements;

    public static Snapshot Missing { get; } = new(json: default, instance: null, declared: null);

    public JsonElement Json => json;

    public JsonValueKind Kind => json.ValueKind;

    /// <summary>Null for scalars, and for the parts of a value that a converter writes.</summary>
    public object? Instance => instance;

    public ClassShape? Shape { get; } = declared?.For(instance);

    public ClassShape? Declared => declared;

    /// <summary>The member of a class that has this value.</summary>
    public MemberShape? Member => member;

    public bool IsSum { get; private init; }

    public bool IsWhole => member?.IsWhole == true || Shape?.IsWhole == true;

    public bool IsComputed => member?.IsComputed == true;

    public bool IsNothing => Kind is JsonValueKind.Undefined or JsonValueKind.Null;

    /// <summary>True for one value of an application's type; false for a collection, and for JSON without a class.</summary>
    public bool IsSingle => Shape?.IsClass == true || instance is not (null or IEnumerable or JsonElement or JsonDocument);

    /// <summary>True for a single value that a converter writes, and for its members.</summary>
    public bool IsConverted
    {
        get => field || (IsSingle && Shape?.IsClass != true);
        private init;
    }

    /// <summary>The comparer of a dictionary, if that can take two stored names for one key.</summary>
    public IEqualityComparer<string>? KeyComparer =>
        instance is IDictionary && CollectionAccess.OwnComparerOf(instance) is IEqualityComparer<string> own
        && !ReferenceEquals(own, StringComparer.Ordinal) ? own : null;

    /// <summary>True for a collection that has no order and no duplicates.</summary>
    public bool IsSet => instance is not null && SetTypes.GetValue(instance.GetType(), static type => new(IsSetType(type))).Value;

    public string Discriminator => declared?.Discriminator ?? Shape?.Discriminator ?? "$type";

    public IReadOnlyList<string> Key => Shape is { IsClass: true } ? Shape.Key : json.Member("id").IsMissing() ? [] : ["id"];

    public OrderedDictionary<string, Snapshot> Members => _members ??= ReadMembers();

    public Snapshot[] Elements => _elements ??= ReadElements();

    public IEnumerable<Snapshot> Parts => Kind switch
    {
        JsonValueKind.Object => Members.Values,
        JsonValueKind.Array => Elements,
        _ => [],
    };

    public Snapshot this[string name] => Members.GetValueOrDefault(name, Missing);

    /// <summary>A stored document as its class reads it.</summary>
    public static Snapshot Read(JsonNode document, ClassShape declared)
    {
        var json = declared.Json;
        var value = json.Read(document, declared.Contract.Type);
        var written = json.Write(value, json.ContractFor(value, declared.Contract), pointer: string.Empty);
        return new Snapshot(written.ToElement(), value, declared);
    }

    /// <summary>A member that the serializer has left out because it is a struct with only defaults; otherwise null.</summary>
    public Snapshot? OmittedStruct(string name) =>
        instance is null || Members.ContainsKey(name) ? null : Shape?.Member(name)?.DefaultStruct();

    /// <summary>Notes all instances now, before a callback changes them.</summary>
    public void Freeze()
    {
        // Only objects and arrays have instances.
        if (instance is null || !json.Text()[1..].ContainsAny("{["u8)) return;

        foreach (var part in Parts) part.Freeze();
    }

    public bool IsSame(Snapshot other) => json.IsSame(other.Json);

    /// <summary>True if the two differ at most in computed members.</summary>
    public bool HasSameState(Snapshot other) => IsComputed || other.IsComputed || IsSame(other) || (Kind, other.Kind) switch
    {
        (JsonValueKind.Object, JsonValueKind.Object) =>
            Members.Keys.Union(other.Members.Keys, StringComparer.Ordinal).All(name => this[name].HasSameState(other[name])),
        (JsonValueKind.Array, JsonValueKind.Array) =>
            Elements.Length == other.Elements.Length && Elements.Zip(other.Elements).All(pair => pair.First.HasSameState(pair.Second)),
        _ => false,
    };

    /// <summary>A struct has no identity, so each change of it counts as an assignment.</summary>
    public bool IsAssignedOver(Snapshot before) => !ReferenceEquals(instance, before.Instance);

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "The interface is named here, so it is kept.")]
    private static bool IsSetType(Type type) =>
        type.GetInterfaces().Any(one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(ISet<>));

    private static bool HasParts(JsonElement value) => value.ValueKind is JsonValueKind.Object or JsonValueKind.Array;

    private OrderedDictionary<string, Snapshot> ReadMembers()
    {
        if (Kind != JsonValueKind.Object) return new(StringComparer.Ordinal);

        var count = json.GetPropertyCount();
        var members = new OrderedDictionary<string, Snapshot>(count, StringComparer.Ordinal);

        // The serializer writes the entries of a dictionary in the order of its enumerator.
        var entries = Shape?.Element is not null && instance is IDictionary all && all.Count == count ? all.GetEnumerator() : null;
        foreach (var property in json.EnumerateObject())
        {
            var name = Shape?.NameOf(property) ?? property.Name;
            entries?.MoveNext();
            members[name] = Shape?.Member(name) is { } known ? MemberOf(property.Value, known) : EntryOf(property.Value, name, entries);
        }

        return members;
    }

    private Snapshot MemberOf(JsonElement value, MemberShape known) => HasParts(value)
        ? new Snapshot(value, known.ValueIn(instance), known.Declared, known) { IsSum = known.IsSum }
        : new Snapshot(value, instance: null, declared: null, known) { IsSum = known.IsSum };

    private Snapshot EntryOf(JsonElement value, string name, IDictionaryEnumerator? entries) => HasParts(value)
        ? new Snapshot(value, entries?.Value ?? (instance as JsonObject)?[name], Shape?.Element)
        {
            IsSum = IsSum,
            IsConverted = IsConverted,
        }
        : new Snapshot(value, instance: null, declared: null) { IsSum = IsSum };

    private Snapshot[] ReadElements()
    {
        if (Kind != JsonValueKind.Array) return [];

        JsonElement[] values = [.. json.EnumerateArray()];
        var isListed = (Shape?.Element is not null || instance is JsonArray) && values.Any(HasParts);
        object?[] instances = isListed && instance is IEnumerable all ? [.. all] : [];
        return [.. values.Select((value, place) => HasParts(value)
            ? new Snapshot(value, instances.Length == values.Length ? instances[place] : null, Shape?.Element)
            : new Snapshot(value, instance: null, declared: null))];
    }
}
