using System.Text.Json;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.DataTypes;

/// <summary>Pairs of a name and a score.</summary>
internal sealed class SortedSetForm() : CollectionForm("add_all")
{
    protected override void Check(JsonElement value, ValuePlace place)
    {
        foreach (var (name, _) in JsonValues.Scores(value, place.What)) CheckSize(name, "A member", OperationLimits.ElementBytesMax);
    }

    protected override bool Adds(JsonElement value) => false;
}
