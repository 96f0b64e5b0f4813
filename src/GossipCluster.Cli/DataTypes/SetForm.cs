using System.Text.Json;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.DataTypes;

/// <summary>The elements of a set or a grow-only set.</summary>
internal sealed class SetForm() : CollectionForm("add_all")
{
    protected override void Check(JsonElement value, ValuePlace place)
    {
        foreach (var element in JsonValues.Items(value, place.What)) CheckElement(element, place.IsRedis, OperationLimits.ElementBytesMax);
    }

    protected override bool Adds(JsonElement value) => false;
}
