using System.Text.Json;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Data.Types;

/// <summary><c>"enable"</c> or <c>"disable"</c>. The value is true or false.</summary>
internal sealed class FlagJson() : TypeJson(DataType.Flag, "flag")
{
    public override IReadOnlyList<(string Name, string Json)> Examples => [("enable or disable", "\"enable\"")];

    public override IReadOnlyList<FormOperation> Form => [new("Enable", "\"enable\""), new("Disable", "\"disable\"")];

    public override Operation Read(ref OperationParser parser, int depth)
    {
        var start = parser.Start;
        var word = parser.Token == JsonTokenType.String ? parser.String() : default;
        return word.SequenceEqual("enable"u8) ? new Operation.SetFlag(true)
            : word.SequenceEqual("disable"u8) ? new Operation.SetFlag(false)
            : parser.Invalid(Type, start);
    }

    public override void Write(JsonBuffer json, DataValue value, bool allVersions) => json.Boolean(((DataValue.Flag)value).Enabled);

    protected override long Measure(DataValue value, int countMax) => 0;
}
