using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>The serializer knows a list of subclasses only for the type that declares it. Here it holds for the subclasses too.</summary>
internal sealed class Hierarchies(IJsonTypeInfoResolver given) : IJsonTypeInfoResolver
{
    public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options)
    {
        var contract = given.GetTypeInfo(type, options);
        if (contract is not { Kind: JsonTypeInfoKind.Object }) return contract;

        if (contract.PolymorphismOptions is { } own) NameSubclasses(type, own);
        else if (!type.IsSealed) contract.PolymorphismOptions = InheritedBy(type, options);
        return contract;
    }

    /// <summary>The members by which the base classes and interfaces of a type recognize it.</summary>
    public IEnumerable<KeyValuePair<string, JsonNode>> DiscriminatorsOf(Type type, JsonSerializerOptions options) =>
        from list in ListsAbove(type, options)
        from derived in list.DerivedTypes
        where derived.DerivedType == type && derived.TypeDiscriminator is not null
        select KeyValuePair.Create(list.TypeDiscriminatorPropertyName, (JsonNode)NodeOf(derived.TypeDiscriminator!));

    /// <summary>The contract of the class that a stored object is read as.</summary>
    public static JsonTypeInfo ContractFor(JsonObject stored, JsonTypeInfo declared)
    {
        var type = Nullable.GetUnderlyingType(declared.Type);
        if (declared.PolymorphismOptions is { } list && stored[list.TypeDiscriminatorPropertyName] is { } name)
        {
            var named = list.DerivedTypes.FirstOrDefault(one => one.TypeDiscriminator is { } own && JsonNode.DeepEquals(NodeOf(own), name));
            type = named.DerivedType;
        }

        return type is null ? declared : declared.Options.GetTypeInfo(type);
    }

    private static JsonValue NodeOf(object discriminator) =>
        discriminator is int number ? JsonValue.Create(number) : JsonValue.Create((string)discriminator);

    /// <summary>Without a discriminator, a subclass would be read as its base.</summary>
    private static void NameSubclasses(Type type, JsonPolymorphismOptions list)
    {
        var types = list.DerivedTypes;
        for (var i = 0; i < types.Count; i++)
        {
            var derived = types[i].DerivedType;
            if (types[i].TypeDiscriminator is not null || derived == type) continue;

            var namesakes = types.Count(other => derived.Name.Equals(other.TypeDiscriminator) || other.DerivedType.Name == derived.Name);
            types[i] = new JsonDerivedType(derived, namesakes > 1 ? derived.ToString() : derived.Name);
        }
    }

    /// <summary>For a base class that the context of the source generator lacks.</summary>
    private static JsonPolymorphismOptions FromAttributes(Type type)
    {
        var name = type.GetCustomAttribute<JsonPolymorphicAttribute>(inherit: false)?.TypeDiscriminatorPropertyName;
        var list = new JsonPolymorphismOptions { TypeDiscriminatorPropertyName = name };
        foreach (var derived in type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false))
        {
            list.DerivedTypes.Add(derived.TypeDiscriminator switch
            {
                int number => new JsonDerivedType(derived.DerivedType, number),
                string text => new JsonDerivedType(derived.DerivedType, text),
                _ => new JsonDerivedType(derived.DerivedType),
            });
        }

        return list;
    }

    private JsonPolymorphismOptions? InheritedBy(Type type, JsonSerializerOptions options)
    {
        foreach (var list in ListsAbove(type, options))
        {
            var below = list.DerivedTypes
                .Where(one => type.IsAssignableFrom(one.DerivedType) && given.GetTypeInfo(one.DerivedType, options) is not null)
                .ToList();
            if (below.TrueForAll(one => one.DerivedType == type)) continue;

            var inherited = new JsonPolymorphismOptions
            {
                TypeDiscriminatorPropertyName = list.TypeDiscriminatorPropertyName,
                UnknownDerivedTypeHandling = list.UnknownDerivedTypeHandling,
                IgnoreUnrecognizedTypeDiscriminators = true,
            };
            below.ForEach(inherited.DerivedTypes.Add);
            return inherited;
        }

        return null;
    }

    private IEnumerable<JsonPolymorphismOptions> ListsAbove(Type type, JsonSerializerOptions options)
    {
        var ancestors = ClassReflection.LineOf(type).Skip(1).Concat(ClassReflection.InterfacesOf(type));
        foreach (var ancestor in ancestors.Where(one => one.Assembly != typeof(object).Assembly))
        {
            var list = given.GetTypeInfo(ancestor, options) is { } contract ? contract.PolymorphismOptions : FromAttributes(ancestor);
            if (list is null) continue;

            NameSubclasses(ancestor, list);
            yield return list;
        }
    }
}
