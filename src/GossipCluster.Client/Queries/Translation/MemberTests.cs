using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Client.Queries;

/// <summary>Compares one member with values of the application, in the form in which the member is stored.</summary>
internal sealed class MemberTests(QueryMember member)
{
    private readonly StoredForm _form = StoredForm.Of(member);

    private bool IsExactText =>
        member.Type == typeof(string) && _form.IsVerbatim && member.Subject is { IgnoresCase: false, IsComputed: false };

    private bool IsNamedEnum => member.Type.IsEnum && !_form.IsVerbatim && !member.Type.IsDefined(typeof(FlagsAttribute), inherit: false);

    public Clause IsNull()
    {
        var isNull = Clause.OneOf(member.Subject, _form.Null);

        // An array equals null if one of its elements does.
        return member.IsCollection ? Clause.AllOf(isNull, new Clause.SomeElement(member.Subject, Clause.True).Negated()) : isNull;
    }

    public Clause EqualTo(object? value)
    {
        if (value is null) return IsNull();
        if (member.Wrapped is { } inner) return IsWrapperOf(inner, value);
        if (member.Function == ValueFunction.Date) return new DateTests(member).EqualTo((DateTime)AsMemberType(value));

        RequireComparable();
        if (value is double.NaN or float.NaN || (value is string text && !HasCaseOfMember(text))) return Clause.False;

        if (value is string exact && IsExactText) return TextsLikeTimes.EqualTo(member.Subject, exact);

        var (json, error) = Nearest(value);
        if (error != 0) return Clause.False;
        return member.Type.IsEnum && !_form.IsVerbatim && ReadsAsNumber(value)
            ? Clause.OneOf(member.Subject, json, StoredForm.NumberOf(value))
            : Clause.OneOf(member.Subject, json);
    }

    public Clause Beyond(Side side, object? bound)
    {
        if (bound is null or double.NaN or float.NaN) return Clause.False;
        if (IsNamedEnum) return NamesBeyond(side, StoredForm.NumberOf(bound));
        if (member.Function == ValueFunction.Date) return new DateTests(member).Beyond(side, (DateTime)AsMemberType(bound));

        RequireOrder();
        if (bound is string text && !HasCaseOfMember(text)) throw Untranslatable.Because(member, "Give its bound in lower case too.");

        var (json, error) = Nearest(bound);
        return new Clause.Bound(member.Subject, side with { IncludesBound = side.Admits(error) }, json);
    }

    public Clause StartsWith(string prefix)
    {
        RequireVerbatim();
        if (IsExactText) return TextsLikeTimes.StartsWith(member.Subject, prefix);

        return HasCaseOfMember(prefix) ? new Clause.Prefix(member.Subject, prefix) : Clause.False;
    }

    public Clause HasText(string text, bool isAtEnd)
    {
        RequireVerbatim();
        return HasCaseOfMember(text) ? new Clause.HasText(member.Subject, text, isAtEnd) : Clause.False;
    }

    /// <summary>The member in a form that nodes sort as C# does. An enum that is stored by name sorts by its numbers.</summary>
    public QueryMember Sortable()
    {
        var names = IsNamedEnum ? _form.EnumValues().Distinct().Select(value => (Json: _form.Write(value), Value: value)).ToList() : [];
        if (names.Count == 0 || names.Exists(name => name.Json.ValueKind != JsonValueKind.String))
        {
            RequireOrder();
            return member;
        }

        var ranks = names.Select(name => $"{Scalars.Of(name.Json.GetString()).GetRawText()}:{StoredForm.NumberOf(name.Value)}");
        return member with { Function = ValueFunction.Rank($"{{{string.Join(',', ranks)}}}") };
    }

    public void RequireComparable()
    {
        var isUntyped = member.Type == typeof(object) || member.Type == typeof(JsonElement) || member.Type.IsAssignableTo(typeof(JsonNode));
        if (isUntyped) throw Untranslatable.Because(member, "Give it the type of its values, such as string or decimal.");
        if (member.Contract.Kind != JsonTypeInfoKind.None) throw NoScalar();
        if (member.Subject.IgnoresCase || member.Trims) RequireVerbatim();
        if (!_form.HasOneSpelling)
            throw Untranslatable.Because(member, "Its equal values can be stored as different texts. Store it in its standard form.");
    }

    public void RequireOrder()
    {
        RequireComparable();
        if (member.Case == LetterCase.Upper) throw Untranslatable.Because(member, "For an order without case, use ToLowerInvariant.");
        if (_form.KeepsOrder) return;

        throw Untranslatable.Because(
            member, $"Its stored form does not sort like a {member.Type.Name}. Add a computed property with a number, and use that.");
    }

    public void RequireVerbatim()
    {
        if (_form.IsVerbatim) return;
        throw Untranslatable.Because(member, "It is stored converted. Add a computed property in the standard form, and use that.");
    }

    private Clause IsWrapperOf(QueryMember inner, object wrapper)
    {
        var value = inner.Place.Stored!.Property.Get!(AsMemberType(wrapper));
        var isEqual = new MemberTests(inner).EqualTo(value);
        return value is null ? Clause.AllOf(isEqual, IsNull().Negated()) : isEqual;
    }

    private NotSupportedException NoScalar() =>
        Untranslatable.Because(member, "It is stored as an object or array. Use its members or elements one by one.");

    private bool HasCaseOfMember(string text) => member.Case switch
    {
        LetterCase.Lower => text.Equals(text.ToLowerInvariant(), StringComparison.Ordinal),
        LetterCase.Upper => text.Equals(text.ToUpperInvariant(), StringComparison.Ordinal),
        _ => true,
    };

    /// <summary>An enum with names also reads the numbers that were stored before it got its converter.</summary>
    private bool ReadsAsNumber(object value) => Equals(_form.TryRead(StoredForm.NumberOf(value)), AsMemberType(value));

    private Clause NamesBeyond(Side side, JsonElement bound)
    {
        var names = _form.EnumValues().Where(value => side.Admits(Scalars.Compare(StoredForm.NumberOf(value), bound)!.Value));
        var numbers = _form.EnumValues().All(ReadsAsNumber) ? new Clause.Bound(member.Subject, side, bound) : Clause.False;
        return Clause.AnyOf(Clause.OneOf(member.Subject, names.Select(_form.Write)), numbers);
    }

    /// <summary>The closest value that the member can have, and how that compares with the given one.</summary>
    /// <remarks>They differ if a double is compared with a float, or if a converter drops the fractions of a second.</remarks>
    private (JsonElement Json, int Error) Nearest(object value)
    {
        if (_form.IsVerbatim && StoredForm.IsNumber(member.Type) && StoredForm.IsNumber(value.GetType())) return NearestNumber(value);

        var typed = AsMemberType(value);
        var json = _form.Write(typed);
        if (json.ValueKind is JsonValueKind.Object or JsonValueKind.Array) throw NoScalar();
        return (json, typed is ValueType && _form.TryRead(json) is IComparable read ? read.CompareTo(typed) : 0);
    }

    private (JsonElement Json, int Error) NearestNumber(object value)
    {
        if (value is not (double or float)) return (StoredForm.NumberOf(value), 0);

        var exact = Convert.ToDouble(value, CultureInfo.InvariantCulture);
        var finite = Math.Clamp(exact, double.MinValue, double.MaxValue);
        if (member.Type != typeof(float)) return (StoredForm.NumberOf(finite), finite.CompareTo(exact));

        var single = (float)Math.Clamp(exact, float.MinValue, float.MaxValue);
        return (StoredForm.NumberOf(single), ((double)single).CompareTo(exact));
    }

    private object AsMemberType(object value)
    {
        if (member.Type.IsInstanceOfType(value)) return value;

        var converted = ClassSamples.OrNull(() => member.Type.IsEnum
            ? Enum.ToObject(member.Type, value)
            : StoredNumbers.ChangeType(value, member.Type));
        var back = converted is null ? null : ClassSamples.OrNull(() => StoredNumbers.ChangeType(converted, value.GetType()));
        if (StoredForm.IsNumber(value.GetType()) && value.Equals(back)) return converted!;

        throw Untranslatable.Because(member, $"Compare it with a value of the type {member.Type.Name}, and not {value.GetType().Name}.");
    }
}
