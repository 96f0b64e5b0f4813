using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary><c>{"increment":1000}</c>, <c>{"decrement":3}</c>, <c>{"initial":100,"decrement":1}</c>, or a number as for counters. The value is a number.</summary>
internal sealed class LimitJson() : TypeJson(DataType.Limit, "limit")
{
    public override bool HasContext => false;

    public override bool CanBeField => false;

    public override IReadOnlyList<(string Name, string Json)> Examples => [("take stock", """{"decrement":3}""")];

    public override IReadOnlyList<FormOperation> Form =>
    [
        FormOperation.OfInteger("Increment", """{"increment":$}"""),
        FormOperation.OfInteger("Decrement", """{"decrement":$}"""),
    ];

    public override Operation Read(ref OperationParser parser, int depth)
    {
        if (parser.TryInt64(out var amount)) return new Operation.ChangeLimit(amount);
        var start = parser.Start;
        long? by = null, initial = null;
        parser.BeginObject(Type);
        while (parser.NextMember(out var name))
        {
            if (!parser.TryInt64(out amount)) parser.Invalid(Type, start);
            else if (name.SequenceEqual("increment"u8) && by is null) by = amount;

            // A negative quantity in an order must not add stock.
            else if (name.SequenceEqual("decrement"u8) && by is null && amount >= 0) by = -amount;
            else if (name.SequenceEqual("initial"u8) && initial is null) initial = amount;
            else parser.Invalid(Type, start);
        }

        return (by ?? initial) is null ? parser.Invalid(Type, start) : new Operation.ChangeLimit(by ?? 0, initial ?? 0);
    }

    public override void Write(JsonBuffer json, DataValue value, bool allVersions) => json.Number(((DataValue.Limit)value).Remaining);

    protected override long Measure(DataValue value, int countMax) => 0;
}
