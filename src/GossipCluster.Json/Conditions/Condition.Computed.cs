namespace GossipCluster.Json.Conditions;

/// <content>The tests that no index can look up.</content>
internal abstract partial record Condition
{
    /// <summary>One of the operand's strings has a text inside.</summary>
    public sealed record HasText(Operand Operand, TextPattern Pattern, bool HoldsIfMissing) : Condition
    {
        private readonly Operand _written = Operand with { KeepsSpelling = true };

        public override IEnumerable<IndexedMember> Members => Operand.Members;

        public override IEnumerable<Test> Needs => [];

        public bool HoldsIn(ReadOnlyMemory<byte> text)
        {
            if (text.IsEmpty) return HoldsIfMissing;

            List<byte[]> values = new(1);
            _written.AddValuesOf(text, values);
            return values.Exists(Pattern.IsIn);
        }
    }

    /// <summary>Two operands have one value each, and these are of one kind. Null only equals null.</summary>
    /// <param name="Left">The first operand.</param>
    /// <param name="Name">The test: eq, from, above, to or below.</param>
    /// <param name="Right">The operand that is the bound.</param>
    public sealed record Comparison(Operand Left, string Name, Operand Right) : Condition
    {
        /// <summary>The value that a missing member has; null if it has none.</summary>
        public byte[]? LeftDefault { get; init; }

        /// <inheritdoc cref="LeftDefault"/>
        public byte[]? RightDefault { get; init; }

        public override IEnumerable<IndexedMember> Members => Left.Members.Concat(Right.Members);

        public override IEnumerable<Test> Needs => [];

        public bool HoldsFor(List<byte[]> left, List<byte[]> right)
        {
            if (OnlyOf(left, LeftDefault) is not { } one || OnlyOf(right, RightDefault) is not { } other) return false;
            if (one[0] != other[0] || one[0] < IndexValue.Null || (one[0] == IndexValue.Null && Name != "eq")) return false;

            return one.SequenceCompareTo(other) switch
            {
                0 => Name is "eq" or "from" or "to",
                > 0 => Name is "from" or "above",
                _ => Name is "to" or "below",
            };
        }

        private static byte[]? OnlyOf(List<byte[]> values, byte[]? standard)
        {
            if (values is not [var only]) return null;
            return ValueSet.Missing.Contains(only) ? standard : only;
        }
    }
}
