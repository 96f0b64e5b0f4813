using System.Diagnostics;

namespace GossipCluster.Json.Conditions;

/// <summary>A condition on the key and the JSON of a document.</summary>
internal abstract partial record Condition
{
    private Condition()
    {
    }

    public static Condition True { get; } = new All([]);

    /// <summary>The conditions that must all hold.</summary>
    public IReadOnlyList<Condition> Terms => this is All all ? all.Parts : [this];

    /// <summary>How often it reads a member at most.</summary>
    public int Weight => this switch
    {
        All all => Math.Max(1, all.Parts.Sum(part => part.Weight)),
        Either either => Math.Max(1, either.Parts.Sum(part => part.Weight)),
        Not not => not.Inner.Weight,
        AnyElement any => any.Inner.Weight,
        _ => 1,
    };

    /// <summary>True if nodes of 0.6 cannot read it.</summary>
    public bool IsComputed => this switch
    {
        All all => Array.Exists(all.Parts, part => part.IsComputed),
        Either either => Array.Exists(either.Parts, part => part.IsComputed),
        Not not => not.Inner.IsComputed,
        AnyElement any => any.Inner.IsComputed,
        Test test => test.Operand.IsComputed,
        _ => true,
    };

    /// <summary>The members that it reads.</summary>
    public abstract IEnumerable<IndexedMember> Members { get; }

    /// <summary>Tests that each matching document passes. An index can find the documents that pass a test.</summary>
    public abstract IEnumerable<Test> Needs { get; }

    /// <summary>A test with the same result for a document in which its operand has one value; null if there is none.</summary>
    public virtual Test? AsTest => null;

    /// <summary>The bounds of one operand become one range, so that an index is read only between them.</summary>
    public static Condition AllOf(IEnumerable<Condition> parts)
    {
        List<Condition> terms = [];
        foreach (var term in parts.SelectMany(part => part.Terms))
        {
            var place = terms.FindIndex(other => AreRangesOfOneOperand(term, other));
            if (place < 0) terms.Add(term);
            else terms[place] = term.AsTest! with { Values = term.AsTest.Values.Intersect(terms[place].AsTest!.Values) };
        }

        return terms is [var only] ? only : new All([.. terms]);
    }

    public static Condition EitherOf(Condition[] parts)
    {
        if (parts is [var only]) return only;

        var either = new Either(parts);
        return parts.All(part => part is Test) && either.Needs.FirstOrDefault() is { } union ? union : either;
    }

    public static Condition Negate(Condition inner) => inner switch
    {
        Not not => not.Inner,
        All { Parts: [] } => new Either([]),
        Either { Parts: [] } => True,
        _ => new Not(inner),
    };

    public bool Holds(ReadOnlySpan<byte> name, ReadOnlyMemory<byte> json) => Holds(new TestedText(name, json));

    public bool Holds<T>(T tested)
        where T : ITested, allows ref struct => this switch
    {
        Test test => tested.ValuesOf(test.Operand).Exists(value => test.Values.Contains(value)),
        Not not => !not.Inner.Holds(tested),
        All all => !AnyHas(false, all.Parts, tested),
        Either either => AnyHas(true, either.Parts, tested),
        AnyElement any => tested.TextsOf(any.List).Exists(text => text.IsEmpty ? any.HoldsIfMissing : any.HoldsIn(text)),
        HasText { Operand.Member: { } member } inner => tested.TextsOf(member).Exists(inner.HoldsIn),
        HasText inKey => tested.ValuesOf(inKey.Operand).Exists(inKey.Pattern.IsIn),
        Comparison both => both.HoldsFor(tested.ValuesOf(both.Left), tested.ValuesOf(both.Right)),
        _ => throw new UnreachableException(GetType().Name),
    };

    /// <summary>True only if each document that meets this condition meets the other. It does not find every such case.</summary>
    public bool Implies(Condition other) => (this, other) switch
    {
        (_, All all) => all.Parts.All(Implies),
        (Either either, _) => either.Parts.All(part => part.Implies(other)),
        (_, Either either) when either.Parts.Any(Implies) => true,
        (All all, _) => all.Parts.Any(part => part.Implies(other)),
        (_, Test test) => Needs.Any(need => need.Operand.IsSameAs(test.Operand) && need.Values.IsSubsetOf(test.Values)),
        (Not own, Not not) => not.Inner.Implies(own.Inner),
        (AnyElement { HoldsIfMissing: false } own, AnyElement any) =>
            own.List.Identity == any.List.Identity && own.Inner.Implies(any.Inner),
        (HasText own, HasText text) =>
            own.HoldsIfMissing == text.HoldsIfMissing && own.Operand.IsSameAs(text.Operand) && own.Pattern.IsSameAs(text.Pattern),
        (Comparison { LeftDefault: null, RightDefault: null } own, Comparison { LeftDefault: null, RightDefault: null } both) =>
            own.Name == both.Name && own.Left.IsSameAs(both.Left) && own.Right.IsSameAs(both.Right),
        _ => false,
    };

    private static bool AreRangesOfOneOperand(Condition one, Condition other) =>
        one is Test { IsRange: true } a && other is Test { IsRange: true } b && a.Operand.IsSameAs(b.Operand);

    private static bool AnyHas<T>(bool result, Condition[] parts, T tested)
        where T : ITested, allows ref struct
    {
        foreach (var part in parts)
        {
            if (part.Holds(tested) == result) return true;
        }

        return false;
    }

    /// <summary>One of the operand's values is in a set.</summary>
    public sealed record Test(Operand Operand, ValueSet Values) : Condition
    {
        /// <summary>True if the client has given only bounds.</summary>
        public bool IsRange { get; init; }

        public override IEnumerable<IndexedMember> Members => Operand.Members;

        public override IEnumerable<Test> Needs => [this];

        public override Test AsTest => this;
    }

    public sealed record Not(Condition Inner) : Condition
    {
        public override IEnumerable<IndexedMember> Members => Inner.Members;

        public override IEnumerable<Test> Needs => AsTest is { } test ? [test] : [];

        public override Test? AsTest { get; } = Inner is Test test ? new Test(test.Operand, test.Values.Complement()) : null;
    }

    public sealed record All(Condition[] Parts) : Condition
    {
        public override IEnumerable<IndexedMember> Members => Parts.SelectMany(part => part.Members);

        public override IEnumerable<Test> Needs => Parts.SelectMany(part => part.Needs);
    }

    public sealed record Either(Condition[] Parts) : Condition
    {
        public override IEnumerable<IndexedMember> Members => Parts.SelectMany(part => part.Members);

        public override IEnumerable<Test> Needs { get; } = CommonOf(Array.ConvertAll(Parts, part => part.Needs.ToList()));

        /// <summary>One test for each operand that all alternatives test.</summary>
        private static List<Test> CommonOf(List<Test>[] alternatives)
        {
            List<Test> common = [];
            foreach (var (operand, _) in alternatives.FirstOrDefault() ?? [])
            {
                var tests = alternatives.Select(needs => needs.Find(need => need.Operand.IsSameAs(operand))).OfType<Test>().ToList();
                if (tests.Count == alternatives.Length) common.Add(new Test(operand, ValueSet.Union(tests.Select(test => test.Values))));
            }

            return common;
        }
    }

    /// <summary>One element of an array meets a condition.</summary>
    public sealed record AnyElement(IndexedMember List, Condition Inner, bool HoldsIfMissing) : Condition
    {
        public override IEnumerable<IndexedMember> Members => [List];

        /// <summary>No index has the elements of an array that is itself an element.</summary>
        public override IEnumerable<Test> Needs => List.Names.Length == 0 ? [] : Inner.Needs.Select(FromOutside).OfType<Test>();

        public bool HoldsIn(ReadOnlyMemory<byte> array) => JsonText.ElementsOf(array).Exists(element => Inner.Holds([], element));

        private Test? FromOutside(Test need) => need.Operand.Inside(List) is { } operand
            ? new Test(operand, HoldsIfMissing ? ValueSet.Union(need.Values, ValueSet.Missing) : need.Values)
            : null;
    }
}
