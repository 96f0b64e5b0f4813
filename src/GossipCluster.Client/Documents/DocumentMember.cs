using System.Globalization;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>What an expression such as <c>order => order.Address.Zip</c> names in a document.</summary>
/// <param name="Pointer">Its place (RFC 6901).</param>
/// <param name="Contract">How the serializer writes a value in that place.</param>
internal sealed record DocumentMember(string Pointer, JsonTypeInfo Contract)
{
    private static readonly ConditionalWeakTable<JsonPropertyInfo, JsonTypeInfo> PropertyContracts = [];

    /// <exception cref="ArgumentException">The expression names nothing that is stored.</exception>
    public static DocumentMember Of(LambdaExpression member, DocumentJson json)
    {
        ArgumentNullException.ThrowIfNull(member);
        return Find(member.Body, json) is { Pointer.Length: > 0 } found ? found : throw new ArgumentException(
            $"'{member}' names no member of the document. Use properties, fields and keys of dictionaries that are serialized. "
            + "Elements of arrays, and the parts of a value that a converter writes, cannot be named.", nameof(member));
    }

    public static string PointerTo(string parent, string name) =>
        $"{parent}/{name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal)}";

    /// <summary>The same place with the contract of one element; null if it has no array.</summary>
    public DocumentMember? Element() =>
        Contract.Kind == JsonTypeInfoKind.Enumerable ? this with { Contract = Contract.Options.GetTypeInfo(Contract.ElementType!) } : null;

    /// <summary>Writes a value as the document would have it.</summary>
    /// <exception cref="ArgumentException">The member cannot have this value.</exception>
    public JsonNode? Write(object? value)
    {
        if (value is null) return null;
        if (Contract.Type.IsInstanceOfType(value)) return DocumentJson.NodeOf(value, Contract);

        // 10 is a fine bound for a decimal. But 9.5 must not become the integer 10.
        var type = Nullable.GetUnderlyingType(Contract.Type) ?? Contract.Type;
        var converted = IsNumber(type) && IsNumber(value.GetType()) ? Convert.ChangeType(value, type, CultureInfo.InvariantCulture) : null;
        if (converted is not null && value.Equals(Convert.ChangeType(converted, value.GetType(), CultureInfo.InvariantCulture)))
            return DocumentJson.NodeOf(converted, Contract);
        throw new ArgumentException($"{Pointer} has the type {type.Name}, which cannot hold this {value.GetType().Name}.", nameof(value));
    }

    private static bool IsNumber(Type type) => !type.IsEnum && Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.Decimal;

    private static DocumentMember? Find(Expression? expression, DocumentJson json) => expression switch
    {
        ParameterExpression document => new DocumentMember(string.Empty, json.ContractOf(document.Type)),
        UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked or ExpressionType.TypeAs } cast =>
            Find(cast.Operand, json),
        MemberExpression { Member.Name: "Value", Expression: { } owner } when Nullable.GetUnderlyingType(owner.Type) is not null =>
            Find(owner, json),
        MemberExpression { Expression: { } owner } access => Find(owner, json)?.Property(owner.Type, access.Member.Name, json),
        MethodCallExpression { Method.Name: "get_Item", Arguments: [var key] } call => Find(call.Object, json)?.Entry(key),
        _ => null,
    };

    /// <summary>Attributes of a property are no part of the contract of its type, so they get options of their own.</summary>
    private static JsonTypeInfo ContractOf(JsonPropertyInfo property, JsonTypeInfo owner)
    {
        var numbers = property.NumberHandling ?? owner.NumberHandling;
        if (property.CustomConverter is null && numbers is null) return owner.Options.GetTypeInfo(property.PropertyType);

        var options = new JsonSerializerOptions(owner.Options) { NumberHandling = numbers ?? owner.Options.NumberHandling };
        if (property.CustomConverter is { } converter) options.Converters.Insert(0, converter);
        options.MakeReadOnly();
        return options.GetTypeInfo(property.PropertyType);
    }

    private DocumentMember? Property(Type type, string name, DocumentJson json)
    {
        if (Contract.Kind != JsonTypeInfoKind.Object) return null;

        // The type differs after a cast to a derived class, and inside a nullable struct.
        var owner = json.ContractOf(type.IsAssignableFrom(Contract.Type) ? Contract.Type : type);
        var property = owner.Properties.FirstOrDefault(one => (one.AttributeProvider as MemberInfo)?.Name == name);
        if (property is not { Get: not null, IsExtensionData: false }) return null;
        return new DocumentMember(PointerTo(Pointer, property.Name), PropertyContracts.GetOrAdd(property, ContractOf, owner));
    }

    private DocumentMember? Entry(Expression key)
    {
        if (Contract.Kind != JsonTypeInfoKind.Dictionary) return null;

        var evaluate = Expression.Lambda<Func<object?>>(Expression.Convert(key, typeof(object))).Compile(preferInterpretation: true);
        if (evaluate() is not { } value || NameOfKey(value) is not { } name) return null;
        return new DocumentMember(PointerTo(Pointer, name), Contract.Options.GetTypeInfo(Contract.ElementType!));
    }

    private string? NameOfKey(object key)
    {
        var options = Contract.Options;
        if (DocumentJson.NodeOf(key, options.GetTypeInfo(Contract.KeyType!)) is not JsonValue written) return null;

        // As a key, an enum has its name even if its values are written as numbers.
        var name = key is Enum && written.GetValueKind() == JsonValueKind.Number ? key.ToString()! : written.ToString();
        return key is string or Enum && options.DictionaryKeyPolicy is { } policy ? policy.ConvertName(name) : name;
    }
}
