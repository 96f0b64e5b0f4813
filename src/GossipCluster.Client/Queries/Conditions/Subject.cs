using GossipCluster.Json.Conditions;

namespace GossipCluster.Client.Queries;

/// <summary>What a condition tests, or what an order or index sorts by.</summary>
/// <param name="Pointer">From the document, or from the element inside <see cref="Clause.SomeElement"/>.</param>
/// <param name="IgnoresCase">Whether strings compare without regard to case.</param>
internal readonly record struct Subject(string Pointer, bool IgnoresCase = false)
{
    public static Subject Key { get; } = new(IndexQuery.KeyIndex);

    /// <inheritdoc cref="Operand.Trims"/>
    public bool Trims { get; init; }

    public ValueFunction? Function { get; init; }

    public bool IsComputed => Trims || Function is not null;

    /// <summary>True for the words of some members. <see cref="Pointer"/> is the first of them.</summary>
    public bool IsWords => Function is { GivesWords: true };

    /// <summary>The pointers of all members that it reads.</summary>
    public IEnumerable<string> Pointers => (Function?.OtherMembers ?? []).Select(member => member.Identity).Prepend(Pointer);

    public static Subject Of(Operand operand) => operand.Member is { } member
        ? new(member.Identity, operand.IgnoresCase) { Trims = operand.Trims, Function = operand.Function }
        : Key;

    public Operand ToOperand() => Pointer == Key.Pointer
        ? Operand.OfKey
        : new Operand(new IndexedMember(Pointer), IgnoresCase) { Trims = Trims, Function = Function };

    /// <summary>The same subject in each element of an array, as the document names it.</summary>
    public Subject Inside(string list) =>
        IsWords ? Of(ToOperand().Inside(new IndexedMember(list))!) : this with { Pointer = list + Pointer };
}

/// <summary>One part of an order or index.</summary>
internal readonly record struct SortPart(Subject Subject, bool Descends);
