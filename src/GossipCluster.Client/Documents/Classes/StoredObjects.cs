using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>Looks at stored JSON beside its classes: to prepare it for the serializer, and to explain why a read has failed.</summary>
internal sealed class StoredObjects(DocumentJson json)
{
    private readonly ConcurrentDictionary<Type, bool> _needsPreparing = new();

    public static string PointerOf(JsonNode node) => node.Parent switch
    {
        JsonObject members => DocumentMember.PointerTo(PointerOf(members), node.GetPropertyName()),
        JsonArray elements => string.Create(CultureInfo.InvariantCulture, $"{PointerOf(elements)}/{node.GetElementIndex()}"),
        _ => string.Empty,
    };

    /// <summary>False for most classes. They are read straight from the text.</summary>
    public bool NeedsPreparing(Type type) => _needsPreparing.GetOrAdd(type, static (one, self) => self.NeedsPreparing(one, []), this);

    public void Prepare(JsonNode? stored, JsonTypeInfo declared)
    {
        foreach (var (node, contract) in PartsOf(stored, declared).ToList())
        {
            // The serializer writes a stack from the top, but pushes in the order of the array.
            if (node is JsonArray elements && CollectionAccess.IsStack(contract.Type)) Reverse(elements);
            if (node is not JsonObject members || contract.Kind != JsonTypeInfoKind.Object) continue;

            var owner = json.ClassOf(Hierarchies.ContractFor(members, contract).Type);
            foreach (var name in UnwantedNamesOf(contract)) members.Remove(name);
            foreach (var name in LostInitializersOf(owner).Except(members.Select(member => member.Key), owner.Names).ToList())
                members[name] = owner.Constants[name]?.DeepClone();
            foreach (var member in owner.Converted)
            {
                var value = members.FirstOrDefault(one => owner.Names.Equals(one.Key, member.Name)).Value;
                if (value is not null) members[ConvertedArguments.SecondNameOf(member)] = value.DeepClone();
            }
        }
    }

    /// <summary>The first object that cannot be read, with the cure; null if the cause is another.</summary>
    public string? Explain(JsonNode? stored, JsonTypeInfo declared)
    {
        foreach (var (node, contract) in PartsOf(stored, declared))
        {
            if (node is not JsonObject members || contract.Kind != JsonTypeInfoKind.Object) continue;

            var owner = json.ClassOf(Hierarchies.ContractFor(members, contract).Type);
            if (owner.WhyNotCreatable() is { } cause) return node.Parent is null ? cause : $"'{PointerOf(node)}' cannot be read. {cause}";

            var spellings = members.Select(member => member.Key).Where(name => owner.Find(name) is not null).GroupBy(owner.Find);
            if (spellings.FirstOrDefault(names => names.Skip(1).Any()) is { } twice)
                return TwoSpellings(PointerOf(node), twice.First(), twice.Last());
        }

        return null;
    }

    private static string TwoSpellings(string parent, string one, string other) =>
        $"It has both '{DocumentMember.PointerTo(parent, one)}' and '{DocumentMember.PointerTo(parent, other)}'. "
        + "Give one of them the right value and remove the other, with EditAsync<JsonObject> or a PATCH.";

    private static void Reverse(JsonArray elements)
    {
        var reversed = elements.Reverse().ToList();
        elements.Clear();
        foreach (var element in reversed) elements.Add(element);
    }

    /// <summary>Behind a constructor with parameters, the source generator of .NET 10 assigns even missing init-only members.</summary>
    private static IEnumerable<string> LostInitializersOf(StoredClass owner) => owner.Members
        .Where(member => member is { IsParameter: true, Property.AssociatedParameter.IsMemberInitializer: true })
        .Select(member => member.Name)
        .Where(name => owner.Constants.GetValueOrDefault(name) is not null);

    /// <summary>A subclass that is read as itself takes its discriminator for an unknown member.</summary>
    private IEnumerable<string> UnwantedNamesOf(JsonTypeInfo contract)
    {
        var isStrict = (contract.UnmappedMemberHandling ?? contract.Options.UnmappedMemberHandling) == JsonUnmappedMemberHandling.Disallow;
        if (!isStrict && !json.PreservesReferences && !contract.Properties.Any(property => property.IsExtensionData)) return [];

        var own = contract.PolymorphismOptions?.TypeDiscriminatorPropertyName;
        return json.ClassOf(contract.Type).Discriminators.Select(discriminator => discriminator.Key).Where(name => name != own);
    }

    private bool NeedsPreparing(Type type, HashSet<Type> seen)
    {
        if (!seen.Add(type) || !json.Options.TryGetTypeInfo(type, out var contract) || contract.Kind == JsonTypeInfoKind.None) return false;
        if (contract.ElementType is { } element) return CollectionAccess.IsStack(type) || NeedsPreparing(element, seen);

        var owner = json.ClassOf(type);
        var subclasses = contract.PolymorphismOptions?.DerivedTypes.Select(derived => derived.DerivedType) ?? [];
        var members = owner.Members.Where(member => !member.IsComputed && member.Contract.Kind != JsonTypeInfoKind.None);
        return UnwantedNamesOf(contract).Any() || LostInitializersOf(owner).Any() || owner.Converted.Length > 0
            || members.Select(member => member.Contract.Type).Concat(subclasses).Any(part => NeedsPreparing(part, seen));
    }

    /// <summary>All objects and arrays that are read, each with the contract of its declared type.</summary>
    private IEnumerable<(JsonNode Node, JsonTypeInfo Contract)> PartsOf(JsonNode? node, JsonTypeInfo? contract)
    {
        if (node is null or JsonValue || contract is null or { Kind: JsonTypeInfoKind.None }) return [];
        if (Nullable.GetUnderlyingType(contract.Type) is { } underlying) return PartsOf(node, json.ContractOf(underlying));

        var element = contract.ElementType is { } type ? json.ContractOf(type) : null;
        var inner = (node, contract.Kind) switch
        {
            (JsonArray elements, JsonTypeInfoKind.Enumerable) => elements.SelectMany(item => PartsOf(item, element)),
            (JsonObject wrapper, JsonTypeInfoKind.Enumerable) => PartsOf(wrapper[StoredReferences.Values], contract),
            (JsonObject entries, JsonTypeInfoKind.Dictionary) => entries.SelectMany(entry => PartsOf(entry.Value, element)),
            (JsonObject members, JsonTypeInfoKind.Object) =>
                PartsIn(members, json.ClassOf(Hierarchies.ContractFor(members, contract).Type)),
            _ => [],
        };
        return inner.Prepend((node, contract));
    }

    private IEnumerable<(JsonNode Node, JsonTypeInfo Contract)> PartsIn(JsonObject members, StoredClass owner) =>
        members.SelectMany(member => PartsOf(member.Value, owner.Find(member.Key) is { IsComputed: false } read ? read.Contract : null));
}
