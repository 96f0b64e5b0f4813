using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client.Queries;

/// <summary>How a stored object says that it has a class of a hierarchy, or a subclass of that.</summary>
/// <param name="Name">The member, such as <c>$type</c>.</param>
/// <param name="Values">Sorted, because they become part of the names of indexes.</param>
/// <param name="MayBeMissing">True if the class itself is written without the member.</param>
internal sealed record Discriminator(string Name, JsonElement[] Values, bool MayBeMissing)
{
    /// <summary>The value of the class itself; null if it has none.</summary>
    public JsonElement? Own { get; init; }

    /// <summary>Null if the type is in no hierarchy.</summary>
    public static Discriminator? Of(Type type, DocumentJson json)
    {
        if (json.Options.TypeInfoResolver is null || !json.Options.TryGetTypeInfo(type, out var contract)) return null;
        if (contract.Kind != JsonTypeInfoKind.Object || json.DiscriminatorOf(type) is not { } name) return null;

        var listed = contract.PolymorphismOptions?.DerivedTypes.Where(one => one.TypeDiscriminator is not null).ToList() ?? [];
        var own = json.ClassOf(type).Discriminators.Where(one => one.Key == name).Select(one => Scalars.Of(one.Value)).ToList();
        var values = own.Concat(listed.Select(ValueOf)).DistinctBy(value => value.GetRawText(), StringComparer.Ordinal);
        var named = own.Concat(listed.Where(one => one.DerivedType == type).Select(ValueOf)).Cast<JsonElement?>().FirstOrDefault();
        JsonElement[] sorted = [.. values.OrderBy(one => one.GetRawText(), StringComparer.Ordinal)];
        return new Discriminator(name, sorted, MayBeMissing: named is null && !type.IsAbstract) { Own = named };
    }

    public static JsonElement ValueOf(JsonDerivedType derived) =>
        derived.TypeDiscriminator is int number ? Scalars.Of(number) : Scalars.Of((string?)derived.TypeDiscriminator);

    /// <summary>The condition for the object at a pointer.</summary>
    public Clause At(string pointer)
    {
        var member = new Subject(DocumentMember.PointerTo(pointer, Name));
        return Clause.AnyOf(Clause.OneOf(member, Values), MayBeMissing ? new Clause.Missing(member) : Clause.False);
    }

    public bool NamesOtherClass(JsonElement document) => document.ValueKind == JsonValueKind.Object
        && document.TryGetProperty(Name, out var stored)
        && !Array.Exists(Values, value => JsonElement.DeepEquals(value, stored));
}
