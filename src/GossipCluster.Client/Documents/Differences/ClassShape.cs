using System.ComponentModel.DataAnnotations;
using System.ComponentModel.DataAnnotations.Schema;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client.Differences;

/// <summary>The facts about a type that a difference needs. They are worked out once for each contract.</summary>
internal sealed class ClassShape
{
    private const int NameLengthMax = 64;

    private static readonly ConditionalWeakTable<JsonTypeInfo, ClassShape> Known = [];

    private readonly Dictionary<string, MemberShape> _members;
    private ClassShape? _element;

    private ClassShape(DocumentJson json, JsonTypeInfo contract)
    {
        Json = json;
        Contract = contract;
        _members = contract.Properties
            .Where(property => property is { Get: not null, IsExtensionData: false })
            .ToDictionary(property => property.Name, property => new MemberShape(this, property), StringComparer.Ordinal);
        IsWhole = contract.Type.IsDefined(typeof(WholeAttribute), inherit: true)
            || contract.Type.IsDefined(typeof(ComplexTypeAttribute), inherit: true);
        IsWholeIfAssigned = json.KeepsRecordsWhole && IsClass && (contract.Type.IsValueType
            || ClassReflection.InterfacesOf(contract.Type).Any(one => ClassReflection.DefinitionOf(one) == typeof(IEquatable<>)));
        HasComputed = _members.Values.Any(member => member.IsComputed);
        Discriminator = IsClass ? json.DiscriminatorOf(contract.Type) : null;
        Key = FindKey();
    }

    public DocumentJson Json { get; }

    public JsonTypeInfo Contract { get; }

    /// <summary>False for collections, and for values that a converter writes.</summary>
    public bool IsClass => Contract.Kind == JsonTypeInfoKind.Object;

    public bool IsWhole { get; }

    /// <summary>True for a record or struct, if the application wants these whole.</summary>
    public bool IsWholeIfAssigned { get; }

    public bool HasComputed { get; }

    /// <summary>The stored names of the members that identify an object: those with <c>[Key]</c>, or else its id.</summary>
    public IReadOnlyList<string> Key { get; }

    public string? Discriminator { get; }

    /// <summary>The declared type of the elements, or of the values of a dictionary.</summary>
    public ClassShape? Element => _element ??= Contract.ElementType is { } type ? Find(type) : null;

    public static ClassShape Of(DocumentJson json, JsonTypeInfo contract) =>
        Known.GetOrAdd(contract, static (given, json) => new ClassShape(json, given), json);

    public MemberShape? Member(string name) => _members.GetValueOrDefault(name);

    /// <summary>The name of a property. For a member of the class, that makes no new string.</summary>
    public string NameOf(JsonProperty property)
    {
        var raw = JsonMarshal.GetRawUtf8PropertyName(property);
        if (raw.Length > NameLengthMax || raw.Contains((byte)'\\')) return property.Name;

        Span<char> name = stackalloc char[NameLengthMax];
        var length = Encoding.UTF8.GetChars(raw, name);
        return _members.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name[..length], out var known) ? known.Name : property.Name;
    }

    /// <summary>True if a property takes the value of a stored name, even if the class does not write it.</summary>
    public bool Reads(string name) => IsClass && Contract.Properties.Any(property =>
        property is not { Get: null, Set: null } && Json.ClassOf(Contract.Type).Names.Equals(property.Name, name));

    /// <summary>The shape with which a value of this declared type is written.</summary>
    public ClassShape For(object? value)
    {
        if (value is null || value.GetType() == Contract.Type) return this;

        var isOpen = Discriminator is not null || Contract.Type == typeof(object) || Contract.Type.IsValueType;
        return (isOpen ? Find(value.GetType()) : null) ?? this;
    }

    public ClassShape? Find(Type type) => Contract.Options.TryGetTypeInfo(type, out var contract) ? Of(Json, contract) : null;

    private string[] FindKey()
    {
        string[] marked = [.. _members.Values.Where(member => member.Has(typeof(KeyAttribute))).Select(member => member.Name)];
        if (marked.Length > 0) return marked;

        var id = _members.Values.FirstOrDefault(member => member.IsCalled("Id"))
            ?? _members.Values.FirstOrDefault(member => member.IsCalled($"{Contract.Type.Name}Id"));
        return id is null ? [] : [id.Name];
    }
}
