using System.Buffers.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Cli.DataTypes;

/// <summary>A HyperLogLog as the field of a map. A whole key has its registers beside the value.</summary>
internal sealed class HllForm : ValueForm
{
    /// <summary>Decodes what a HyperLogLog has counted.</summary>
    public static byte[] RegistersOf(string? text)
    {
        if (text is null) throw new InvalidDataException("A HyperLogLog needs the member 'registers', as an export writes it.");
        var merge = Base64.IsValid(text) ? new Operation.AddToHll([]) { Merge = Convert.FromBase64String(text) } : null;
        return merge is not null && OperationValidator.Check(DataType.Hll, merge, OperationLimits.Default) is null ? merge.Merge.ToArray()
            : throw new InvalidDataException("The registers of the HyperLogLog are damaged.");
    }

    protected override void Check(JsonElement value, ValuePlace place) =>
        RegistersOf(value.ValueKind == JsonValueKind.Object && value.TryGetProperty("registers", out var registers)
            ? JsonValues.Text(registers, "registers")
            : null);

    protected override IEnumerable<JsonNode> OperationsOf(JsonElement value) =>
        [new JsonObject { ["merge"] = value.GetProperty("registers").GetString() }];

    protected override bool Adds(JsonElement value) => false;
}
