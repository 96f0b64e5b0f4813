using System.Text.Json;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.DataTypes;

/// <summary>The elements of a list.</summary>
internal sealed class ListForm() : CollectionForm("append")
{
    protected override void Check(JsonElement value, ValuePlace place)
    {
        foreach (var element in JsonValues.Items(value, place.What))
            CheckElement(element, mayBeBinary: true, OperationLimits.Default.RegisterBytesMax);
    }

    protected override bool Adds(JsonElement value) => true;
}
