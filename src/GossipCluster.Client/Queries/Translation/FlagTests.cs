using System.Globalization;
using System.Numerics;
using System.Text.Json;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Client.Queries;

/// <summary>Tests some bits of an enum or an integer.</summary>
internal sealed class FlagTests(QueryMember member)
{
    // An enum that is stored by name is compared with each combination of its flags.
    private const int NamedFlagsMax = 9;

    private readonly StoredForm _form = StoredForm.Of(member);

    /// <summary>A negative number has the bits of its two's complement.</summary>
    public static ulong BitsOf(object number) => Type.GetTypeCode(number.GetType()) == TypeCode.UInt64
        ? Convert.ToUInt64(number, CultureInfo.InvariantCulture)
        : unchecked((ulong)Convert.ToInt64(number, CultureInfo.InvariantCulture));

    /// <summary>The condition <c>(member &amp; mask) == wanted</c>.</summary>
    public Clause Masked(ulong mask, ulong wanted)
    {
        if (member.Function is not null) throw Untranslatable.Because(member, "Only the bits of a stored member can be tested.");
        if (!member.Type.IsEnum) new MemberTests(member).RequireVerbatim();
        if ((wanted & ~mask) != 0) return Clause.False;

        var bits = member.Subject with { Function = ValueFunction.Bits };
        var tests = EachBitOf(mask).Select(bit => (Has: Clause.OneOf(bits, StoredForm.NumberOf(bit)), IsWanted: (wanted & bit) != 0));
        var isNumber = wanted == 0 ? new Clause.Bound(member.Subject, new Side(IsAbove: true, IncludesBound: true), Least) : Clause.True;
        var ofNumbers = Clause.AllOf([isNumber, .. tests.Select(test => test.IsWanted ? test.Has : test.Has.Negated())]);
        return _form.IsVerbatim ? ofNumbers : Clause.AnyOf(Clause.OneOf(member.Subject, NamesWith(mask, wanted)), ofNumbers);
    }

    private static JsonElement Least => StoredForm.NumberOf(long.MinValue);

    private static IEnumerable<ulong> EachBitOf(ulong bits)
    {
        for (var rest = bits; rest != 0; rest &= rest - 1) yield return rest & ~(rest - 1);
    }

    private IEnumerable<JsonElement> NamesWith(ulong mask, ulong wanted)
    {
        var declared = _form.EnumValues().Select(BitsOf).ToList();
        var flags = declared.Where(value => BitOperations.PopCount(value) <= NamedFlagsMax).Aggregate(0UL, (all, value) => all | value);
        if (BitOperations.PopCount(flags) > NamedFlagsMax)
            throw Untranslatable.Because(member, $"It is stored by name, and has more than {NamedFlagsMax} flags. Store it as a number.");

        List<ulong> combinations = [0];
        foreach (var flag in EachBitOf(flags)) combinations.AddRange(combinations.ConvertAll(others => others | flag));
        var matching = combinations.Union(declared).Where(value => (value & mask) == wanted);
        var written = matching.Select(value => ClassSamples.OrNull<object>(() => _form.Write(Enum.ToObject(member.Type, value))));
        return written.OfType<JsonElement>().Select(RequireName).Where(json => json.ValueKind == JsonValueKind.String);
    }

    private JsonElement RequireName(JsonElement json) =>
        json.ValueKind == JsonValueKind.String || (_form.TryRead(json) is { } read && Scalars.Compare(StoredForm.NumberOf(read), json) == 0)
            ? json
            : throw Untranslatable.Because(member, "Its flags are stored neither by name nor as their number.");
}
