using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.DataTypes;

/// <summary>A string, or <c>{"base64":"/w=="}</c>.</summary>
internal sealed class RegisterForm : ValueForm
{
    protected override void Check(JsonElement value, ValuePlace place) =>
        CheckSize(JsonValues.Bytes(value, place.What), place.What, OperationLimits.Default.RegisterBytesMax);

    protected override IEnumerable<JsonNode> OperationsOf(JsonElement value) =>
        [value.ValueKind == JsonValueKind.Object ? JsonObject.Create(value.Clone())! : new JsonObject { ["assign"] = value.GetString() }];

    protected override bool Adds(JsonElement value) => false;
}
