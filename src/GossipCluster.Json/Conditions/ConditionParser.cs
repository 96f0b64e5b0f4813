using System.Runtime.InteropServices;
using System.Text.Json;
using GossipCluster.Json.Conditions.Words;

namespace GossipCluster.Json.Conditions;

/// <summary>Reads the JSON of a <see cref="Condition"/>, as docs/develop/queries.md describes it.</summary>
internal sealed class ConditionParser
{
    public const int TestsMax = 256;
    public const int ValuesMax = 1000;

    private const string TestNames = "eq, in, from, above, to, below, prefix, suffix, contains, search, missing or any";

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

    private static string TextOf(Operand operand, JsonProperty test)
    {
        if (operand.Function is { GivesNumbers: true }) throw new FormatException($"{operand} is a number, and has no '{test.Name}'");
        return test.Value.ValueKind == JsonValueKind.String
            ? test.Value.GetString()!
            : throw new FormatException($"'{test.Name}' must be a string in the test of {operand}");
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
                "eq" or "from" or "above" or "to" or "below" when test.Value.ValueKind == JsonValueKind.Object =>
                    ReadComparison(operand, test, list),
                "eq" => Test(ValueSet.Of([ValueOf(operand, test.Value)])),
                "in" => Test(ValueSet.Of(QueryJson.ElementsOf(test).Select(value => ListedValueOf(operand, value)))),
                "from" or "above" or "to" or "below" => Bound(test.Name, ValueOf(operand, test.Value)),
                "prefix" => Test(ValueSet.WithPrefix(operand.PrefixOf(TextOf(operand, test)))),
                "missing" => IsMissing(operand, test.Value),
                "any" => ReadAny(operand, whole, test.Value),
                "contains" or "suffix" => ReadPattern(operand, whole, test),
                "search" => Condition.AllOf(WordsOf(operand, test).Select(word => Test(ValueSet.OfWord(word)))),
                _ => throw new FormatException($"'{test.Name}' is no test of {operand}. Use {TestNames}"),
            };
        }

        Condition Bound(string name, byte[] value)
        {
            kind ??= value[0];
            if (kind != value[0]) throw new FormatException($"both bounds of {operand} must be of one kind, such as two numbers");
            var values = ValueSet.Beyond(value, isAbove: name is "from" or "above", includesBound: name is "from" or "to");
            return Test(values, isRange: true);
        }

        Condition Test(ValueSet values, bool isRange = false) =>
            WithDefaults(new Condition.Test(operand, values) { IsRange = isRange }, list);
    }

    /// <summary>Lets a test also hold if a member is missing whose default passes it.</summary>
    private Condition WithDefaults(Condition.Test test, IndexedMember? list)
    {
        var passing = test.Members.Where(member => member.Names.Length > 0 && Passes(_defaults[list?.Inside(member) ?? member])).ToList();
        if (passing.Count == 0) return test;
        if (test.Operand.Function?.OtherMembers is null or []) return test with { Values = ValueSet.Union(test.Values, ValueSet.Missing) };
        return Condition.EitherOf([test, .. passing.Select(member => new Condition.Test(new Operand(member), ValueSet.Missing))]);

        bool Passes(ReadOnlyMemory<byte> standard)
        {
            List<byte[]> values = [];
            test.Operand.AddValuesOf(standard, values);
            return values.Exists(value => test.Values.Contains(value));
        }
    }

    private Condition.AnyElement ReadAny(Operand operand, IndexedMember? whole, JsonElement json)
    {
        if (operand is not { Member: { } member, IgnoresCase: false, IsComputed: false })
            throw new FormatException($"{operand} has no elements for 'any'");

        var any = new Condition.AnyElement(member, Read(json, whole), HoldsIfMissing: false);
        return any with { HoldsIfMissing = any.HoldsIn(_defaults[whole]) };
    }

    private Condition.HasText ReadPattern(Operand operand, IndexedMember? whole, JsonProperty test)
    {
        var wanted = operand.PrefixOf(TextOf(operand, test));
        if (operand.Function is not null) throw new FormatException($"{operand} has no '{test.Name}'. For words, use 'search'");

        var pattern = new Condition.HasText(operand, new TextPattern(wanted, isAtEnd: test.Name == "suffix"), HoldsIfMissing: false);
        return pattern with { HoldsIfMissing = pattern.HoldsIn(_defaults[whole]) };
    }

    private List<WantedWord> WordsOf(Operand operand, JsonProperty test)
    {
        if (operand.Function is not { GivesWords: true }) throw new FormatException($"'search' needs words(...), and not {operand}");

        var words = TextWords.WantedBy(TextOf(operand, test));
        foreach (var _ in words.Skip(1)) CountTest();
        return words;
    }

    private Condition.Comparison ReadComparison(Operand left, JsonProperty test, IndexedMember? list)
    {
        if (test.Value.EnumerateObject().ToList() is not [{ Name: "member", Value: { ValueKind: JsonValueKind.String } name }])
            throw new FormatException($"{left} can be compared only with a scalar, or with a member as in {{\"member\":\"/limit\"}}");

        var right = OperandOf(name.GetString()!, isInElement: list is not null);
        return new Condition.Comparison(left, test.Name, right) { LeftDefault = DefaultOf(left), RightDefault = DefaultOf(right) };

        byte[]? DefaultOf(Operand operand) =>
            _defaults[list?.Inside(operand.Member!) ?? operand.Member] is { IsEmpty: false } text ? operand.ResultOf(text) : null;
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
        if (operand.Function is { GivesNumbers: true } && json.ValueKind is not (JsonValueKind.Number or JsonValueKind.Null))
            throw new FormatException($"{operand} can be compared only with a number or null");
        if (operand.Function is { GivesNumbers: false } && json.ValueKind is not (JsonValueKind.String or JsonValueKind.Null))
            throw new FormatException($"{operand} can be compared only with a string or null");

        return operand.ValueOf(JsonMarshal.GetRawUtf8Value(json));
    }
}
