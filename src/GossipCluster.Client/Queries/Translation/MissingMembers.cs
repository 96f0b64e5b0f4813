using System.Text.Json;
using System.Text.Json.Serialization;

namespace GossipCluster.Client.Queries;

/// <summary>One cause for which a member can be missing, and what its class then reads.</summary>
/// <param name="When">Tells this cause from the others.</param>
/// <param name="Value">Undefined if it can vary, like a new id.</param>
/// <param name="HasOwner">False if the class reads an object on the way to the member as null.</param>
internal sealed record Absence(Clause When, JsonElement Value, bool HasOwner = true);

/// <summary>Turns conditions on the values that a class reads into conditions on what is stored.</summary>
/// <remarks>
/// A missing <c>Address.Zip</c> has up to three values: the default of <c>Zip</c>, the one in the default of <c>Address</c>, and null
/// if the address is null. So one default for each pointer is not enough, and the condition of an index cannot have any.
/// </remarks>
internal static partial class MissingMembers
{
    /// <summary>Tests of one member stay together, so that an index can narrow them.</summary>
    public static Clause Resolve(Clause condition, IReadOnlyDictionary<string, DocumentMember> members)
    {
        if (condition is Clause.Not { Inner: var inner } && ReadsSeveral(inner)) return Resolve(inner, members).Negated();
        if (condition is Clause.Comparison comparison) return Resolve(comparison, members);
        if (condition is Clause.Test { Subject.IsWords: true } word) return ResolveWord(word, members);
        if (OnlySubjectOf(condition) is { } only)
            return members.TryGetValue(only.Pointer, out var member) ? Resolve(condition, only, AbsencesOf(member)) : condition;

        return condition is Clause.And all
            ? ResolveParts(all.Parts, Clause.AllOf)
            : ResolveParts(((Clause.Or)condition).Parts, Clause.AnyOf);

        Clause ResolveParts(Clause[] parts, Func<IEnumerable<Clause>, Clause> combine) => combine(parts
            .GroupBy(OnlySubjectOf)
            .SelectMany(group => group.Key is null ? group.ToArray() : [combine(group)])
            .Select(part => Resolve(part, members)));
    }

    public static List<Absence> AbsencesOf(DocumentMember member)
    {
        if (member.Parent is not { } parent) return [];

        var isMissing = new Clause.Missing(new Subject(member.Pointer));
        var defaults = DefaultsOf(member);
        if (parent.Parent is null) return defaults.ConvertAll(one => one with { When = Clause.AllOf(isMissing, one.When) });

        var owner = new Subject(parent.Pointer);
        var isOwnerNull = Clause.OneOf(owner, Scalars.Null);
        var isOnlyMissing = Clause.AllOf(isMissing, Clause.AnyOf(isOwnerNull, new Clause.Missing(owner)).Negated());
        var above = AbsencesOf(parent).Append(new Absence(isOwnerNull, Scalars.Null));
        return [.. defaults.Select(one => one with { When = Clause.AllOf(isOnlyMissing, one.When) }), .. above.Select(Inside)];

        Absence Inside(Absence outer) => outer.Value.ValueKind switch
        {
            JsonValueKind.Null => new Absence(outer.When, member.Stored is null ? default : Scalars.Null, HasOwner: false),
            JsonValueKind.Object when outer.Value.TryGetProperty(member.Name!, out var value) => outer with { Value = value },
            JsonValueKind.Object when member.Stored is { } stored => outer with { Value = Omitted(stored) },
            _ => outer with { Value = default },
        };
    }

    /// <summary>The different values among some absences, as far as they are known.</summary>
    public static List<JsonElement> ValuesOf(IEnumerable<Absence> absences) =>
    [
        .. absences
            .Where(one => one.HasOwner && one.Value.ValueKind != JsonValueKind.Undefined)
            .Select(one => one.Value)
            .DistinctBy(value => value.GetRawText(), StringComparer.Ordinal),
    ];

    private static Subject? OnlySubjectOf(Clause condition)
    {
        if (condition.Tests().Any(ReadsSeveral)) return null;
        return condition.Tests().Select(test => test.Subject).Distinct().ToList() is [var only] ? only : null;
    }

    private static Clause Resolve(Clause condition, Subject subject, List<Absence> absences)
    {
        if (absences.Count == 0) return condition;

        var isMissing = new Clause.Missing(subject);
        var takesMissing = condition.HoldsFor(default);
        var failing = absences.FindAll(absence => !condition.HoldsFor(absence.Value));
        if (failing.Count == absences.Count) return takesMissing ? Clause.AllOf(condition, isMissing.Negated()) : condition;
        if (failing.Count == 0 && takesMissing) return condition;

        return Clause.AllOf([Clause.AnyOf(condition, isMissing), .. failing.Select(absence => absence.When.Negated())]);
    }

    /// <summary>Each subclass can give an inherited member another default.</summary>
    private static List<Absence> DefaultsOf(DocumentMember member)
    {
        if (member.Stored is not { } stored) return [new Absence(Clause.True, Value: default)];
        if (member.Parent!.Contract.PolymorphismOptions is not { } hierarchy) return [new Absence(Clause.True, DefaultOf(stored))];

        var kind = new Subject(DocumentMember.PointerTo(member.Parent.Pointer, hierarchy.TypeDiscriminatorPropertyName));
        var defaults = hierarchy.DerivedTypes
            .Where(derived => derived.TypeDiscriminator is not null)
            .Select(derived => new Absence(
                Clause.OneOf(kind, Discriminator.ValueOf(derived)),
                DefaultOf(member.Json.ClassOf(derived.DerivedType).Find(stored.Name) ?? stored)))
            .ToList();
        if (!member.Parent.Contract.Type.IsAbstract) defaults.Add(new Absence(new Clause.Missing(kind), DefaultOf(stored)));
        return defaults;
    }

    private static JsonElement DefaultOf(StoredMember member)
    {
        if (member.Owner.Constants.TryGetValue(member.Name, out var constant)) return Scalars.Of(constant);

        // The source generator offers no way to make a sample of such a struct. All its members begin as zero.
        var startsEmpty = member.Owner.Contract is { Type.IsValueType: true, CreateObject: null, ConstructorAttributeProvider: null };
        return startsEmpty && !member.IsComputed ? ZeroOf(member) : Omitted(member);
    }

    /// <summary>The value that the serializer leaves out; undefined if it writes all.</summary>
    private static JsonElement Omitted(StoredMember member)
    {
        var zero = ClassReflection.DefaultOf(member.Contract.Type);
        var omits = member.Contract.Options.DefaultIgnoreCondition switch
        {
            JsonIgnoreCondition.WhenWritingDefault => true,
            JsonIgnoreCondition.WhenWritingNull when zero is null => true,
            _ => member.Property.ShouldSerialize is not null,
        };
        return omits ? ZeroOf(member) : default;
    }

    private static JsonElement ZeroOf(StoredMember member)
    {
        var zero = ClassReflection.DefaultOf(member.Contract.Type);
        if (zero is not null && member.IsCollection) return default;

        // A computed member of a struct can throw without its initial values.
        return ClassSamples.OrNull<object>(() => JsonSerializer.SerializeToElement(zero, member.Contract)) as JsonElement? ?? default;
    }
}
