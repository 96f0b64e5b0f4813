using GossipCluster.Json.Conditions;

namespace GossipCluster.Client.Queries;

/// <summary>What a condition tests, or what an order or index sorts by.</summary>
/// <param name="Pointer">From the document, or from the element inside <see cref="Clause.SomeElement"/>.</param>
/// <param name="IgnoresCase">Whether strings compare without regard to case.</param>
internal readonly record struct Subject(string Pointer, bool IgnoresCase = false)
{
    public static Subject Key { get; } = new(IndexQuery.KeyIndex);

    public static Subject Of(Operand operand) => operand.Member is { } member ? new(member.Identity, operand.IgnoresCase) : Key;

    public Operand ToOperand() => Pointer == Key.Pointer ? Operand.OfKey : new Operand(new IndexedMember(Pointer), IgnoresCase);
}

/// <summary>One part of an order or index.</summary>
internal readonly record struct SortPart(Subject Subject, bool Descends);
