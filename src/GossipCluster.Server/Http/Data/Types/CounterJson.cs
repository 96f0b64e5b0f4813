using System.Text.Json;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary><c>5</c>, <c>"increment"</c>, <c>{"decrement":5}</c>. The value is a number.</summary>
internal sealed class CounterJson() : TypeJson(DataType.Counter, "counter")
{
    public override bool HasContext => false;

    public override IReadOnlyList<(string Name, string Json)> Examples => [("increment", """{"increment":5}""")];

    public override IReadOnlyList<FormOperation> Form =>
    [
        FormOperation.OfInteger("Increment", """{"increment":$}"""),
        FormOperation.OfInteger("Decrement", """{"decrement":$}"""),
    ];

    public override Operation Read(ref OperationParser parser, int depth)
    {
        var start = parser.Start;
        if (parser.Token == JsonTokenType.Number && parser.TryInt64(out var by)) return new Operation.Increment(by);
        var isObject = parser.Token == JsonTokenType.StartObject && parser.Next();
        if (isObject ? parser.Token != JsonTokenType.PropertyName : parser.Token != JsonTokenType.String) return parser.Invalid(Type, start);
        var word = parser.String();
        var sign = word.SequenceEqual("increment"u8) ? 1 : word.SequenceEqual("decrement"u8) ? -1 : 0;
        by = 1;
        var isValid = sign != 0 && (!isObject || (parser.Next() && parser.TryInt64(out by) && parser.Next() && parser.Token == JsonTokenType.EndObject));
        return isValid && !(sign < 0 && by == long.MinValue) ? new Operation.Increment(sign * by) : parser.Invalid(Type, start);
    }

    public override void Write(JsonBuffer json, DataValue value, bool allVersions) => json.Number(((DataValue.Counter)value).Sum);

    protected override long Measure(DataValue value, int countMax) => 0;
}
