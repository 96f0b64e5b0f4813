using System.Runtime.InteropServices;
using System.Text.Json;

namespace GossipCluster.Json.Conditions;

/// <summary>Reads the JSON of a <see cref="Condition"/>, as docs/develop/queries.md describes it.</summary>
internal sealed class ConditionParser
{
    public const int TestsMax = 256;
    public const int ValuesMax = 1000;

    private readonly MemberDefaults _defaults;
    private int _testCount;
    private int _valueCount;

    private ConditionParser(MemberDefaults defaults) => _defaults = defaults;

    /// <exception cref="FormatException">The text is no condition.</exception>
    public static Condition Parse(string text, MemberDefaults defaults) =>
        QueryJson.Read(text, json => new ConditionParser(defaults).Read(json, list: null));

    private static Operand OperandOf(string name, bool isInElement)
    {
        if (JsonPointer.IsValid(name)) return new Operand(new IndexedMember(name));

        var reader = new PartReader(name);
        var operand = reader.ReadOperand(mayBeEmpty: isInElement && (name.Length == 0 || name.EndsWith(')')));
        reader.End();
        return isInElement && operand.Member is null ? throw new FormatException($"an element has no {Operand.KeyName}") : operand;
    }

    private static ValueSet WithPrefix(Operand operand, JsonElement json)
    {
        if (json.ValueKind != JsonValueKind.String) throw new FormatException("'prefix' must be a string");

        return ValueSet.WithPrefix(operand.PrefixOf(json.GetString()!));
    }

    private static Condition.Test IsMissing(Operand operand, JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.True => new Condition.Test(operand, ValueSet.Missing),
        JsonValueKind.False => new Condition.Test(operand, ValueSet.Missing.Complement()),
        _ => throw new FormatException("'missing' must be true or false"),
    };

    /// <param name="json">The condition.</param>
    /// <param name="list">The array whose elements it tests; null if it tests the document.</param>
    private Condition Read(JsonElement json, IndexedMember? list)
    {
        var countBefore = _testCount;
        var condition = Condition.AllOf(QueryJson.MembersOf(json, "a condition").Select(member => Read(member, list)));

        // An empty condition takes time too.
        if (_testCount == countBefore) CountTest();
        return condition;
    }

    private Condition Read(JsonProperty member, IndexedMember? list) => member.Name switch
    {
        "and" => Condition.AllOf(QueryJson.ElementsOf(member).Select(part => Read(part, list))),
        "or" => Condition.EitherOf([.. QueryJson.ElementsOf(member).Select(part => Read(part, list))]),
        "not" => Condition.Negate(Read(member.Value, list)),
        _ => ReadTests(OperandOf(member.Name, isInElement: list is not null), member.Value, list),
    };

    private Condition ReadTests(Operand operand, JsonElement json, IndexedMember? list)
    {
        CountTest();
        var whole = list?.Inside(operand.Member!) ?? operand.Member;
        if (json.ValueKind != JsonValueKind.Object) return Test(ValueSet.Of([ValueOf(operand, json)]));
        if (json.GetPropertyCount() == 0) throw new FormatException($"the object of {operand} has no test");

        byte? kind = null;
        return Condition.AllOf(json.EnumerateObject().Select(ReadOne));

        Condition ReadOne(JsonProperty test, int number)
        {
            if (number > 0) CountTest();
            return test.Name switch
            {
                "eq" => Test(ValueSet.Of([ValueOf(operand, test.Value)])),
                "in" => Test(ValueSet.Of(QueryJson.ElementsOf(test).Select(value => ListedValueOf(operand, value)))),
                "from" or "above" or "to" or "below" => Bound(test.Name, ValueOf(operand, test.Value)),
                "prefix" => Test(WithPrefix(operand, test.Value)),
                "missing" => IsMissing(operand, test.Value),
                "any" => ReadAny(operand, whole, test.Value),
                _ => throw new FormatException($"'{test.Name}' is no test. Use eq, in, from, above, to, below, prefix, missing or any"),
            };
        }

        Condition Bound(string name, byte[] value)
        {
            kind ??= value[0];
            if (kind != value[0]) throw new FormatException($"both bounds of {operand} must be of one kind, such as two numbers");
            var values = ValueSet.Beyond(value, isAbove: name is "from" or "above", includesBound: name is "from" or "to");
            return Test(values) with { IsRange = true };
        }

        Condition.Test Test(ValueSet values)
        {
            List<byte[]> defaults = [];
            if (operand.Member is { Names.Length: > 0 }) operand.AddValuesOf(_defaults[whole], defaults);
            return new(operand, defaults.Exists(value => values.Contains(value)) ? ValueSet.Union(values, ValueSet.Missing) : values);
        }
    }

    private Condition.AnyElement ReadAny(Operand operand, IndexedMember? whole, JsonElement json)
    {
        if (operand is not { Member: { } member, IgnoresCase: false }) throw new FormatException($"{operand} has no elements for 'any'");

        var any = new Condition.AnyElement(member, Read(json, whole), HoldsIfMissing: false);
        return any with { HoldsIfMissing = any.HoldsIn(_defaults[whole]) };
    }

    private void CountTest()
    {
        _testCount++;
        if (_testCount > TestsMax) throw new FormatException($"it has more than {TestsMax} tests");
    }

    private byte[] ListedValueOf(Operand operand, JsonElement json)
    {
        _valueCount++;
        return _valueCount <= ValuesMax ? ValueOf(operand, json) : throw new FormatException($"it lists more than {ValuesMax} values");
    }

    private static byte[] ValueOf(Operand operand, JsonElement json)
    {
        if (json.ValueKind is JsonValueKind.Object or JsonValueKind.Array)
            throw new FormatException($"{operand} can be compared only with a string, number, boolean or null. For a list, use 'in'");
        if (operand.Member is null && json.ValueKind != JsonValueKind.String)
            throw new FormatException($"{operand} can be compared only with a string");
        return operand.ValueOf(JsonMarshal.GetRawUtf8Value(json));
    }
}
