using GossipCluster.Client.Queries;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Offline.Queries;

/// <summary>Finds what the indexes of a device can look up for a condition. Unlike a node, a device can combine several.</summary>
internal static class Widening
{
    /// <summary>A condition that each match meets too. It only combines tests of members.</summary>
    /// <param name="condition">The condition.</param>
    /// <param name="list">The array whose elements it tests; null for the document.</param>
    public static Condition Widened(this Condition condition, IndexedMember? list = null) => condition switch
    {
        { AsTest: { } test } when list is null => test,
        { AsTest: { Operand: var operand } test } => test with { Operand = operand with { Member = list.Inside(operand.Member!) } },
        Condition.All all => new Condition.All(Array.ConvertAll(all.Parts, part => part.Widened(list))),
        Condition.Either either => new Condition.Either(Array.ConvertAll(either.Parts, part => part.Widened(list))),
        Condition.AnyElement { List.Names.Length: > 0 } any => any.Inner.Widened(list?.Inside(any.List) ?? any.List),
        _ => Condition.True,
    };

    /// <summary>The members of a widened condition.</summary>
    public static IEnumerable<Subject> Subjects(this Condition condition) => condition switch
    {
        Condition.All all => all.Parts.SelectMany(Subjects),
        Condition.Either either => either.Parts.SelectMany(Subjects),
        _ => [Subject.Of(((Condition.Test)condition).Operand)],
    };
}
