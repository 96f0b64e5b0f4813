using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Cli.DataTypes;

/// <summary>The stock of a limit. It can be written only together with the initial stock, which the key has.</summary>
internal sealed class LimitForm : ValueForm
{
    public static void CheckStock(long stock, string what)
    {
        if (stock is < 0 or > Operation.ChangeLimit.StockMax)
            throw new InvalidDataException($"{what} is {stock}. The stock of a limit must be from 0 to {Operation.ChangeLimit.StockMax}.");
    }

    protected override void Check(JsonElement value, ValuePlace place) => CheckStock(JsonValues.Whole(value, place.What), place.What);

    protected override IEnumerable<JsonNode> OperationsOf(JsonElement value) => throw new FormatException("The initial stock is missing.");

    protected override bool Adds(JsonElement value) => true;
}
