using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Cli.DataTypes;

/// <summary>A data type whose value is an array.</summary>
/// <param name="addAll">The member of an operation that adds elements.</param>
internal abstract class CollectionForm(string addAll) : ValueForm
{
    protected static void CheckElement(JsonElement element, bool mayBeBinary, int bytesMax)
    {
        const string What = "An element";
        var bytes = mayBeBinary ? JsonValues.Bytes(element, What) : Encoding.UTF8.GetBytes(JsonValues.Text(element, What));
        CheckSize(bytes, What, bytesMax);
    }

    protected override IEnumerable<JsonNode> OperationsOf(JsonElement value) =>
        PartsOf(value).Select(part => new JsonObject { [addAll] = part });

    private static IEnumerable<JsonArray> PartsOf(JsonElement elements)
    {
        var (part, length) = (new JsonArray(), 0);
        foreach (var element in elements.Clone().EnumerateArray())
        {
            if (part.Count >= ItemsMax || length > LengthMax)
            {
                yield return part;
                (part, length) = ([], 0);
            }

            part.Add(NodeOf(element));
            length += JsonMarshal.GetRawUtf8Value(element).Length;
        }

        // An empty set exists, too.
        yield return part;
    }

    /// <summary>The node refers to the element. A copy would take far more memory.</summary>
    private static JsonNode? NodeOf(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Array => JsonArray.Create(element),
        JsonValueKind.Object => JsonObject.Create(element),
        _ => JsonValue.Create(element),
    };
}
