using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Cli.DataTypes;

/// <summary>A JSON object, which is always written whole.</summary>
internal sealed class DocumentForm : ValueForm
{
    protected override void Check(JsonElement value, ValuePlace place) => DocumentCheck.Check(value);

    protected override IEnumerable<JsonNode> OperationsOf(JsonElement value) =>
        [new JsonObject { ["put"] = JsonObject.Create(value.Clone()) }];

    protected override bool Adds(JsonElement value) => false;
}
