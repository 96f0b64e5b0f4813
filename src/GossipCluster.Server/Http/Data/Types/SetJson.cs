using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary><c>{"add":"a","add_all":["b","c"],"remove":"d","remove_all":["e"],"context":"..."}</c>. The value is an array of strings.</summary>
internal sealed class SetJson() : TypeJson(DataType.Set, "set")
{
    public override IReadOnlyList<(string Name, string Json)> Examples => [("add and remove", """{"add_all":["a","b"],"remove":"c"}""")];

    public override IReadOnlyList<FormOperation> Form =>
    [
        FormOperation.OfText("Add", """{"add":$}"""),
        FormOperation.OfText("Remove", """{"remove":$}"""),
    ];

    public override Operation Read(ref OperationParser parser, int depth)
    {
        List<ReadOnlyMemory<byte>> add = [], remove = [];
        var start = parser.Start;
        parser.BeginObject(Type);
        while (parser.NextMember(out var name))
        {
            if (name.SequenceEqual("add"u8)) parser.Element(Type, start, add);
            else if (name.SequenceEqual("add_all"u8)) parser.Elements(Type, start, add);
            else if (name.SequenceEqual("remove"u8)) parser.Element(Type, start, remove);
            else if (name.SequenceEqual("remove_all"u8)) parser.Elements(Type, start, remove);
            else if (name.SequenceEqual("context"u8) && depth == 0) parser.Context();
            else parser.Invalid(Type, start);
        }

        return new Operation.UpdateSet(add, remove);
    }

    public override void Write(JsonBuffer json, DataValue value, bool allVersions) => WriteElements(json, ((DataValue.Elements)value).Items);

    public static void WriteElements(JsonBuffer json, IReadOnlyList<ReadOnlyMemory<byte>> items)
    {
        json.Raw((byte)'[');
        for (var i = 0; i < items.Count; i++) json.Comma().Bytes(items[i].Span);
        json.Raw((byte)']');
    }

    public static long MeasureElements(DataValue value, int countMax) =>
        ((DataValue.Elements)value).Items.Take(countMax).Sum(element => element.Length + 3L);

    protected override long Measure(DataValue value, int countMax) => MeasureElements(value, countMax);
}

/// <summary><c>{"add":"a","add_all":["b","c"]}</c>. The value of a gset is an array of strings, that of an hll a number. An hll also accepts <c>"merge"</c>: registers from a backup, in base64.</summary>
internal sealed class GrowOnlyJson(DataType type, string name) : TypeJson(type, name)
{
    public override bool HasContext => false;

    public override bool CanBeField => false;

    public override IReadOnlyList<(string Name, string Json)> Examples => [("add", """{"add":"a"}""")];

    public override IReadOnlyList<FormOperation> Form => [FormOperation.OfText("Add", """{"add":$}""")];

    public override Operation Read(ref OperationParser parser, int depth)
    {
        List<ReadOnlyMemory<byte>> add = [];
        ReadOnlyMemory<byte> merge = default;
        var start = parser.Start;
        parser.BeginObject(Type);
        while (parser.NextMember(out var name))
        {
            if (name.SequenceEqual("add"u8)) parser.Element(Type, start, add);
            else if (name.SequenceEqual("add_all"u8)) parser.Elements(Type, start, add);
            else if (name.SequenceEqual("merge"u8) && Type == DataType.Hll && merge.IsEmpty && parser.TryBase64(out var registers)) merge = registers;
            else if (name.SequenceEqual("context"u8)) parser.Skip();
            else parser.Invalid(Type, start);
        }

        return Type == DataType.GSet ? new Operation.AddToGSet(add) : new Operation.AddToHll(add) { Merge = merge };
    }

    public override void Write(JsonBuffer json, DataValue value, bool allVersions)
    {
        if (value is DataValue.Hll hll) json.Number(hll.Estimate);
        else SetJson.WriteElements(json, ((DataValue.Elements)value).Items);
    }

    protected override long Measure(DataValue value, int countMax) =>
        value is DataValue.Hll ? 0 : SetJson.MeasureElements(value, countMax);
}
