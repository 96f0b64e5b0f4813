using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client.Differences;

/// <summary>A stored property or field, with its marks.</summary>
internal sealed class MemberShape
{
    private readonly ClassShape _owner;
    private readonly JsonPropertyInfo _property;
    private ClassShape? _declared;

    public MemberShape(ClassShape owner, JsonPropertyInfo property)
    {
        _owner = owner;
        _property = property;
        IsSum = Has(typeof(SumAttribute));
        IsWhole = Has(typeof(WholeAttribute));
        Agrees = Has(typeof(AgreesIfEqualAttribute));
        IsComputed = owner.Json.IsComputed(owner.Contract, property);
    }

    public string Name => _property.Name;

    public bool IsSum { get; }

    public bool IsWhole { get; }

    public bool Agrees { get; }

    /// <summary>True if the class writes the member, but never reads it back.</summary>
    public bool IsComputed { get; }

    public bool IsEnum => (Nullable.GetUnderlyingType(_property.PropertyType) ?? _property.PropertyType).IsEnum;

    public bool IsNullable => _property.IsGetNullable;

    public bool OmitsNull =>
        IsNullable && (_property.ShouldSerialize is not null || _property.Options.DefaultIgnoreCondition != JsonIgnoreCondition.Never);

    /// <summary>Null if the member has a converter of its own, so that its type says nothing about its JSON.</summary>
    public ClassShape? Declared => _declared ??= _property.CustomConverter is null ? _owner.Find(_property.PropertyType) : null;

    public object? ValueIn(object? owner) => owner is null ? null : _property.Get!(owner);

    /// <summary>True if the member always reads as this value while it is missing.</summary>
    public bool IsConstantDefault(JsonElement value) =>
        _owner.Json.ConstantsOf(_owner.Contract.Type).TryGetValue(Name, out var constant) && JsonNode.DeepEquals(constant, value.ToNode());

    /// <summary>The struct with only defaults, if the member reads as that while it is missing; otherwise null.</summary>
    public Snapshot? DefaultStruct()
    {
        if (Declared is not { IsClass: true } shape || ClassReflection.DefaultOf(_property.PropertyType) is not { } value) return null;
        if (ClassSamples.OrNull(() => shape.Json.Write(value, shape.Contract, pointer: string.Empty)) is not { } written) return null;

        var json = written.ToElement();
        return IsConstantDefault(json) ? new Snapshot(json, value, shape, this) : null;
    }

    public bool IsCalled(string name) => name.Equals(Name, StringComparison.OrdinalIgnoreCase)
        || name.Equals((_property.AttributeProvider as MemberInfo)?.Name, StringComparison.OrdinalIgnoreCase);

    public bool Has(Type mark) => ClassReflection.HasMark(_property, mark);
}
