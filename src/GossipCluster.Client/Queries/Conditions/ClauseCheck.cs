using System.Diagnostics;
using System.Text.Json;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Client.Queries;

/// <summary>Turns a clause into the <see cref="Condition"/> that nodes and devices evaluate.</summary>
internal static class ClauseCheck
{
    public static Condition ToCondition(this Clause clause) => clause switch
    {
        Clause.And all => Condition.AllOf(all.Parts.Select(ToCondition)),
        Clause.Or any => Condition.EitherOf(Array.ConvertAll(any.Parts, ToCondition)),
        Clause.Not not => Condition.Negate(not.Inner.ToCondition()),
        Clause.SomeElement some =>
            new Condition.AnyElement(some.Subject.ToOperand().Member!, some.Inner.ToCondition(), HoldsIfMissing: false),
        Clause.HasText inner when inner.Subject.ToOperand() is var operand =>
            new Condition.HasText(operand, new TextPattern(operand.PrefixOf(inner.Text), inner.IsAtEnd), HoldsIfMissing: false),
        Clause.Comparison both => new Condition.Comparison(both.Subject.ToOperand(), both.Side?.Name ?? "eq", both.Other.ToOperand()),
        Clause.Test test => ToCondition(test, test.Subject.ToOperand()),
        _ => throw new UnreachableException(clause.GetType().Name),
    };

    /// <summary>Decides a condition on one member, for a value that the client has. It is undefined if the member is missing.</summary>
    public static bool HoldsFor(this Clause clause, JsonElement value) =>
        clause.ToCondition().Holds(new OneValue(Scalars.TextOf(value).ToArray()));

    private static Condition.Test ToCondition(Clause.Test test, Operand operand) => test switch
    {
        Clause.In list => new(operand, ValueSet.Of(list.Values.Select(value => operand.ValueOf(Scalars.TextOf(value))))),
        Clause.Bound { Side: var (isAbove, includesBound) } bound =>
            new(operand, ValueSet.Beyond(operand.ValueOf(Scalars.TextOf(bound.Value)), isAbove, includesBound)) { IsRange = true },
        Clause.Prefix prefix => new(operand, ValueSet.WithPrefix(operand.PrefixOf(prefix.Text))),
        Clause.Missing => new(operand, ValueSet.Missing),
        _ => throw new UnreachableException(test.GetType().Name),
    };

    private readonly struct OneValue(ReadOnlyMemory<byte> text) : ITested
    {
        public List<byte[]> ValuesOf(Operand operand)
        {
            List<byte[]> values = [];
            operand.AddValuesOf(text, values);
            return values;
        }

        public List<ReadOnlyMemory<byte>> TextsOf(IndexedMember member) => [text];
    }
}
