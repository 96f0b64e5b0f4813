using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Json;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>The part of a document that an expression such as <c>order => order.Address.Zip</c> names.</summary>
/// <param name="Pointer">Its place (RFC 6901).</param>
/// <param name="Contract">How the serializer writes a value in that place.</param>
/// <param name="Json">The serializer.</param>
internal sealed record DocumentMember(string Pointer, JsonTypeInfo Contract, DocumentJson Json)
{
    /// <summary>Null for the document.</summary>
    public DocumentMember? Parent { get; private init; }

    /// <summary>The name of a member or entry, as the class writes it.</summary>
    public string? Name { get; private init; }

    /// <summary>Only for a property or field.</summary>
    public StoredMember? Stored { get; private init; }

    /// <summary>Only for an element.</summary>
    public ElementMatch? Match { get; private init; }

    /// <summary>True for an entry of a dictionary whose key has only one spelling.</summary>
    public bool IsExactEntry => Name is not null && Stored is null && Parent!.Stored?.Comparer is var comparer
        && (comparer is null || ReferenceEquals(comparer, StringComparer.Ordinal));

    public bool IsInteger =>
        Type.GetTypeCode(Nullable.GetUnderlyingType(Contract.Type) ?? Contract.Type) is >= TypeCode.SByte and <= TypeCode.UInt64;

    /// <summary>The objects and collections around it, the nearest first.</summary>
    public IEnumerable<DocumentMember> Owners
    {
        get
        {
            for (var owner = Parent; owner is not null; owner = owner.Parent) yield return owner;
        }
    }

    /// <exception cref="ArgumentException">The expression names nothing that is stored.</exception>
    public static DocumentMember Of(LambdaExpression member, DocumentJson json)
    {
        ArgumentNullException.ThrowIfNull(member);
        var document = new DocumentMember(string.Empty, json.ContractOf(member.Parameters[0].Type), json);
        return document.Find(member.Body, member.Parameters[0]) is { Pointer.Length: > 0 } found ? found : throw new ArgumentException(
            $"'{member}' names no member of the document. Use properties, fields and keys of dictionaries that are serialized. "
            + "Name an element like First(line => line.Id == id), and not by its position. "
            + "The parts of a value that a converter writes cannot be named.", nameof(member));
    }

    public static string PointerTo(string parent, string name) => $"{parent}/{JsonPointer.Escape(name)}";

    /// <summary>Evaluates a part of an expression that does not depend on the document.</summary>
    public static object? ValueOf(Expression value) =>
        Expression.Lambda<Func<object?>>(Expression.Convert(value, typeof(object))).Compile(preferInterpretation: true)();

    /// <summary>The target of an expression whose parameter <paramref name="self"/> is this member; null if it is not stored.</summary>
    public DocumentMember? Find(Expression? expression, ParameterExpression self) => expression switch
    {
        ParameterExpression parameter when parameter == self => this,
        UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked or ExpressionType.TypeAs } cast =>
            Find(cast.Operand, self),
        MemberExpression { Member.Name: "Value", Expression: { } owner } when Nullable.GetUnderlyingType(owner.Type) is not null =>
            Find(owner, self),
        MemberExpression { Expression: { } owner } access => Find(owner, self)?.Property(owner.Type, access.Member.Name),
        MethodCallExpression { Method.Name: "get_Item", Arguments: [var key] } call => Find(call.Object, self)?.Entry(key),
        MethodCallExpression { Method.Name: "First" or "FirstOrDefault" or "Single" or "SingleOrDefault" or "Find" } call
            when call.Arguments is [.., LambdaExpression condition] =>
            Find(call.Object ?? call.Arguments[0], self)?.ElementWhere(condition),
        _ => null,
    };

    /// <summary>True if the class reads this member or entry from a stored name.</summary>
    public bool Reads(string name) => Stored is null ? Parent!.AreSameKeys(Name!, name) : Stored.Owner.Find(name) == Stored;

    /// <summary>True if this set or dictionary has a comparer that takes two strings for the same.</summary>
    public bool AreSameKeys(string one, string other) => Stored?.Comparer is IEqualityComparer<string> keys && keys.Equals(one, other);

    public DocumentMember? ElementWhere(LambdaExpression condition) =>
        Element() is { } element ? ElementBy(new ElementCondition(condition, element.Contract, Json).ToMatch()) : null;

    public DocumentMember ElementBy(ElementMatch match) =>
        new(match.PointerIn(Pointer), Element()!.Contract, Json) { Parent = this, Match = match };

    /// <summary>The same place with the contract of one element; null if it has no array.</summary>
    public DocumentMember? Element() =>
        Contract.Kind == JsonTypeInfoKind.Enumerable ? this with { Contract = Contract.Options.GetTypeInfo(Contract.ElementType!) } : null;

    /// <summary>Writes a value as the document would have it.</summary>
    /// <exception cref="ArgumentException">The member cannot have this value.</exception>
    public JsonNode? Write(object? value)
    {
        if (value is null) return null;
        if (Contract.Type.IsInstanceOfType(value)) return Json.Write(value, Contract, Pointer);

        // 10 is a fine bound for a decimal. But 9.5 must not become the integer 10.
        var type = Nullable.GetUnderlyingType(Contract.Type) ?? Contract.Type;
        var converted = IsNumber(type) && IsNumber(value.GetType()) ? StoredNumbers.ChangeType(value, type) : null;
        if (converted is not null && value.Equals(StoredNumbers.ChangeType(converted, value.GetType())))
            return DocumentJson.NodeOf(converted, Contract);
        throw new ArgumentException($"{Pointer} has the type {type.Name}, which cannot hold this {value.GetType().Name}.", nameof(value));
    }

    private static bool IsNumber(Type type) => !type.IsEnum && Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.Decimal;

    public DocumentMember? Property(Type type, string name)
    {
        if (Contract.Kind != JsonTypeInfoKind.Object) return null;

        // The type differs after a cast to a derived class, and inside a nullable struct.
        var owner = Json.ClassOf(type.IsAssignableFrom(Contract.Type) ? Contract.Type : type);
        var member = Array.Find(owner.Members, one => (one.Property.AttributeProvider as MemberInfo)?.Name == name);
        return member is null ? null : Child(member);
    }

    public DocumentMember? Entry(Expression key)
    {
        if (Contract.Kind != JsonTypeInfoKind.Dictionary || ValueOf(key) is not { } value) return null;
        if (DictionaryKeys.NameOf(value, Contract) is not { } name) return null;
        return Child(name, Contract.Options.GetTypeInfo(Contract.ElementType!));
    }

    public DocumentMember Child(StoredMember member) => Child(member.Name, member.Contract) with { Stored = member };

    public DocumentMember Child(string name, JsonTypeInfo contract) =>
        new(PointerTo(Pointer, name), contract, Json) { Parent = this, Name = name };
}
