using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client;

/// <summary>How the objects of one class or struct are stored, and how they come back.</summary>
internal sealed class StoredClass
{
    private readonly Lazy<Dictionary<string, JsonNode?>> _constants;
    private readonly Lazy<StoredMember[]> _recomputed;
    private readonly Dictionary<string, StoredMember> _byName;

    public StoredClass(JsonTypeInfo contract, Hierarchies hierarchies, DocumentJson json)
    {
        Contract = contract;
        Discriminators = [.. hierarchies.DiscriminatorsOf(contract.Type, contract.Options)];
        BetterConstructor = FindBetterConstructor();
        Samples = new ClassSamples(contract, BetterConstructor ?? contract.ConstructorAttributeProvider as ConstructorInfo);

        var stored = contract.Properties.Where(property => property is { Get: not null, IsExtensionData: false });
        Members = [.. stored.Select(property => new StoredMember(this, property))];
        _byName = Members.ToDictionary(member => member.Name, Names);
        _constants = new Lazy<Dictionary<string, JsonNode?>>(FindConstants);

        var hidesState = HasHiddenState();
        Doubtful = Array.FindAll(Members, one =>
            one.Access == MemberAccess.View || one.HasUnreadableElements || (hidesState && one.Access == MemberAccess.Computed));
        _recomputed = new Lazy<StoredMember[]>(() => Array.FindAll(Members, member => IsRecomputed(member, json)));
        IsPlain = PlainObjects.IsPlainClass(this);
    }

    public JsonTypeInfo Contract { get; }

    public ClassSamples Samples { get; }

    public StoredMember[] Members { get; }

    /// <inheritdoc cref="PlainObjects.IsPlainClass"/>
    public bool IsPlain { get; }

    /// <summary>Members that may show private state. Only reading an object back tells whether they return.</summary>
    public StoredMember[] Doubtful { get; }

    /// <summary>Members that follow from the stored ones, so that an edit may correct their stored values.</summary>
    public StoredMember[] Recomputed => _recomputed.Value;

    /// <summary>Members whose stored values the constructor would change.</summary>
    public StoredMember[] Converted => field ??= Array.FindAll(Members, ConvertedArguments.IsConverted);

    /// <summary>True if a read can give other values than the stored ones, by a callback or under a former name.</summary>
    public bool MayConvertOnRead =>
        Contract.OnDeserialized is not null || Contract.Properties.Any(property => property is { Get: null, Set: not null });

    /// <summary>The only cure for a type that the application cannot change.</summary>
    public string ConverterCure => $"{Contract.Type.Name} needs a converter. Give the member a [JsonConverter], or use another type.";

    public KeyValuePair<string, JsonNode>[] Discriminators { get; }

    /// <summary>A constructor without parameters that replaces the serializer's choice.</summary>
    public ConstructorInfo? BetterConstructor { get; }

    /// <summary>The values of missing members, where these are always the same.</summary>
    public IReadOnlyDictionary<string, JsonNode?> Constants => _constants.Value;

    public StringComparer Names => Contract.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;

    /// <summary>The member that reads a stored name.</summary>
    public StoredMember? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Why no object can be created, with the cure; null if one can.</summary>
    public string? WhyNotCreatable()
    {
        var obstacle = FindObstacle();
        return obstacle is not null && ClassReflection.IsOfFramework(Contract.Type) ? ConverterCure : obstacle;
    }

    private string? FindObstacle()
    {
        var name = Contract.Type.Name;
        if (Contract.Type.IsAbstract)
        {
            return Contract.PolymorphismOptions is { } list
                ? $"The object has no known '{list.TypeDiscriminatorPropertyName}'. Read it as its subclass of {name}, and put it again."
                : $"{name} is abstract or an interface. Give it a [JsonDerivedType] for each class and put the document again, "
                    + "or mark the member with [JsonIgnore].";
        }

        if (Contract.CreateObject is not null || BetterConstructor is not null) return null;
        if (Contract.ConstructorAttributeProvider is not ConstructorInfo chosen)
            return $"Mark a constructor of {name} with [JsonConstructor].";
        return UnboundParameterOf(chosen) is { } parameter
            ? $"No member of {name} has the name and type of the parameter '{parameter.Name}'. Add a constructor without parameters."
            : null;
    }

    private ParameterInfo? UnboundParameterOf(ConstructorInfo constructor) => constructor.GetParameters()
        .FirstOrDefault(parameter => Contract.Properties.All(property => property.AssociatedParameter?.Position != parameter.Position));

    private ConstructorInfo? FindBetterConstructor()
    {
        if (Contract.CreateObject is not null || Contract.Type.IsAbstract) return null;

        // In a library built for .NET 10, the source generator assigns all init-only members. A missing one would lose its initializer.
        var chosen = Contract.ConstructorAttributeProvider as ConstructorInfo;
        if (chosen?.GetParameters() is []) return chosen;
        if (chosen is not null && UnboundParameterOf(chosen) is null) return null;
        return ClassReflection.ConstructorsOf(Contract.Type).FirstOrDefault(one => one.GetParameters() is []);
    }

    private Dictionary<string, JsonNode?> FindConstants()
    {
        var constants = new Dictionary<string, JsonNode?>(StringComparer.Ordinal);
        foreach (var member in Members.Where(one => !one.IsComputed && !one.Property.IsRequired))
        {
            if (Samples.ConstantOf(member.Property) is { } text) constants[member.Name] = JsonNode.Parse(text);
        }

        return constants;
    }

    /// <summary>The stored value can also come from a member that is not stored, or from a subclass. Then only samples can tell.</summary>
    private bool IsRecomputed(StoredMember member, DocumentJson json)
    {
        if (member.Access != MemberAccess.Computed) return member.IsComputed;

        var getter = (member.Property.AttributeProvider as PropertyInfo)?.GetMethod;
        if (getter is not null && ClassReflection.IsLiteral(getter)) return false;

        var mayHaveOtherSource = Doubtful.Contains(member)
            || (getter is { IsVirtual: true, IsFinal: false } && !Contract.Type.IsSealed)
            || Contract.Properties.Any(property => property.Get is null)
            || ClassReflection.FieldsOf(Contract.Type).Any(one => one.IsPublic && Members.All(other => !other.Is(one)))
            || !ClassReflection.IsComplete;
        return !mayHaveOtherSource || Samples.FollowsFromStored(member.Property, stored => json.Read(stored, Contract.Type));
    }

    private bool HasHiddenState()
    {
        if (WhyNotCreatable() is not null) return false;

        // A member that is computed from an ignored one is not meant to come back.
        var ignored = Contract.Properties.Where(property => property.Get is null).Select(property => property.AttributeProvider).ToList();
        if (!ClassReflection.IsComplete) return ignored.Count == 0;

        var known = Members.Where(member => member.Access != MemberAccess.Computed)
            .Select(member => member.Property.AttributeProvider)
            .Concat(ignored)
            .SelectMany<ICustomAttributeProvider?, FieldInfo?>(member => member is PropertyInfo property
                ? [ClassReflection.BackingFieldOf(property), ClassReflection.FieldNamedAfter(property)]
                : [member as FieldInfo]);
        return ClassReflection.FieldsOf(Contract.Type).Except(known)
            .Any(one => !one!.IsPublic && !one.FieldType.IsSubclassOf(typeof(Delegate)));
    }
}
