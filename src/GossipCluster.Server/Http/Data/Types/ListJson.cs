using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary><c>{"prepend":["a"],"append":["b","c"],"remove_all":["d"],"context":"..."}</c>. The value is an array of strings.</summary>
internal sealed class ListJson() : TypeJson(DataType.List, "list")
{
    public override bool CanBeField => false;

    public override IReadOnlyList<(string Name, string Json)> Examples => [("add at the ends", """{"prepend":["a"],"append":["b","c"]}""")];

    public override IReadOnlyList<FormOperation> Form =>
    [
        FormOperation.OfText("Append", """{"append":[$]}"""),
        FormOperation.OfText("Remove", """{"remove_all":[$]}"""),
    ];

    public override Operation Read(ref OperationParser parser, int depth)
    {
        List<ReadOnlyMemory<byte>> prepend = [], append = [], remove = [];
        var start = parser.Start;
        parser.BeginObject(Type);
        while (parser.NextMember(out var name))
        {
            if (name.SequenceEqual("prepend"u8)) parser.Elements(Type, start, prepend);
            else if (name.SequenceEqual("append"u8)) parser.Elements(Type, start, append);
            else if (name.SequenceEqual("remove_all"u8)) parser.Elements(Type, start, remove);
            else if (name.SequenceEqual("context"u8) && depth == 0) parser.Context();
            else parser.Invalid(Type, start);
        }

        return new Operation.UpdateList(prepend, append) { Remove = remove };
    }

    public override void Write(JsonBuffer json, DataValue value, bool allVersions) => SetJson.WriteElements(json, ((DataValue.Elements)value).Items);

    protected override long Measure(DataValue value, int countMax) => SetJson.MeasureElements(value, countMax);
}
