using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>The contracts for reading. They also fill the members that the serializer writes, but would not read.</summary>
internal sealed class ReadingContracts(DocumentJson json) : IJsonTypeInfoResolver
{
    public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options)
    {
        var contract = json.Options.TypeInfoResolver!.GetTypeInfo(type, options);
        if (contract is null && type == typeof(JsonElement))
            return JsonMetadataServices.CreateValueInfo<JsonElement>(options, JsonMetadataServices.JsonElementConverter);
        if (contract is not { Kind: JsonTypeInfoKind.Object } || type.IsAbstract || Nullable.GetUnderlyingType(type) is not null)
            return contract;

        var stored = json.ClassOf(type);
        var properties = contract.Properties;
        if (stored.BetterConstructor is { } constructor) contract.CreateObject = () => constructor.Invoke(parameters: null);
        for (var i = 0; i < properties.Count; i++)
        {
            if (properties[i].Get is null) continue;
            if (stored.Find(properties[i].Name) is not { IsComputed: false, IsParameter: false } member) continue;

            var reader = new MemberReader(member, options);
            if (member.Access == MemberAccess.Populated) properties[i].ObjectCreationHandling = JsonObjectCreationHandling.Populate;
            else if (reader.NeedsJson) properties[i] = TakingJson(properties[i], reader);
            else if (member.Access == MemberAccess.Setter) properties[i].Set = reader.Assign;
        }

        foreach (var member in stored.Converted)
        {
            var name = ConvertedArguments.SecondNameOf(member);
            properties.Add(TakingJson(options, type, name, (owner, value) => ConvertedArguments.Restore(member, owner, value)));
        }

        SetterEffects.Undo(contract, stored);
        return contract;
    }

    private static JsonPropertyInfo TakingJson(JsonPropertyInfo property, MemberReader reader)
    {
        var taking = TakingJson(property.Options, property.DeclaringType, property.Name, reader.Read);
        taking.IsRequired = property.IsRequired;
        return taking;
    }

    private static JsonPropertyInfo TakingJson(JsonSerializerOptions options, Type owner, string name, Action<object, JsonElement> read) =>
        JsonMetadataServices.CreatePropertyInfo(options, new JsonPropertyInfoValues<JsonElement>
        {
            IsProperty = true,
            IsPublic = true,
            DeclaringType = owner,
            PropertyName = name,
            JsonPropertyName = name,
            Setter = read,
        });
}
