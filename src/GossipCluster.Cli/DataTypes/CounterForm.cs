using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Cli.DataTypes;

/// <summary>A number. One of more than 64 bits takes several increments.</summary>
internal sealed class CounterForm : ValueForm
{
    protected override void Check(JsonElement value, ValuePlace place) => JsonValues.Whole(value, place.What);

    protected override IEnumerable<JsonNode> OperationsOf(JsonElement value) =>
        StepsOf(Int128.Parse(value.GetRawText(), CultureInfo.InvariantCulture));

    protected override bool Adds(JsonElement value) => true;

    private static IEnumerable<JsonNode> StepsOf(Int128 count)
    {
        do
        {
            var step = (long)Int128.Clamp(count, long.MinValue, long.MaxValue);
            yield return step;
            count -= step;
        }
        while (count != 0);
    }
}
