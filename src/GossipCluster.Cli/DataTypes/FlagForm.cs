using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Cli.DataTypes;

/// <summary>True or false.</summary>
internal sealed class FlagForm : ValueForm
{
    protected override void Check(JsonElement value, ValuePlace place) => JsonValues.Flag(value, place.What);

    protected override IEnumerable<JsonNode> OperationsOf(JsonElement value) => [value.GetBoolean() ? "enable" : "disable"];

    protected override bool Adds(JsonElement value) => false;
}
