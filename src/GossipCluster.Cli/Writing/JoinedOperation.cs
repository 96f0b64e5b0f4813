using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.Writing;

/// <summary>Joins the steps that build a value into one operation, as far as its limits allow.</summary>
internal sealed class JoinedOperation(OperationLimits limits)
{
    /// <summary>For the JSON of operations.</summary>
    public static readonly JsonSerializerOptions Relaxed = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = 128 };

    // Both are never less than what a node counts.
    private long _bytes;
    private long _items;

    /// <summary>Null before the first step.</summary>
    public JsonNode? Json { get; private set; }

    /// <summary>True if an ordinary operation could not hold it.</summary>
    public bool IsLarge => Exceeds(OperationLimits.Default);

    /// <summary>Takes the content out of a step. Returns false, and leaves the step as it is, if it does not fit.</summary>
    public bool TryAdd(JsonNode step)
    {
        if (Json is null)
        {
            Json = step;
            return true;
        }

        // Most values have one step, and are never measured.
        if (_items == 0) Measure(Json);
        Measure(step);
        if (Exceeds(limits) || !CanJoin(Json, step)) return false;
        Join(Json, step);
        return true;
    }

    private static long ItemsOf(JsonNode? json) => json switch
    {
        JsonArray elements => elements.Count,
        JsonObject members => members.Sum(member => 1 + ItemsOf(member.Value)),
        _ => 1,
    };

    /// <summary>False for two increments of one counter. There are two only if their sum has more than 64 bits.</summary>
    private static bool CanJoin(JsonNode? first, JsonNode? second) => (first, second) switch
    {
        (null, _) or (JsonArray, JsonArray) => true,
        (JsonObject members, JsonObject more) => more.All(next => IsRegister(next.Key) || CanJoin(members[next.Key], next.Value)),
        _ => false,
    };

    /// <summary>A scan of a Redis hash can return a field twice. The later value counts.</summary>
    private static bool IsRegister(string field) => field.EndsWith("_register", StringComparison.Ordinal);

    private static void Join(JsonNode first, JsonNode next)
    {
        // A node can have only one parent, so the step is emptied first.
        if (next is JsonArray array)
        {
            JsonNode?[] elements = [.. array];
            array.Clear();
            foreach (var element in elements) first.AsArray().Add(element);
            return;
        }

        KeyValuePair<string, JsonNode?>[] members = [.. next.AsObject()];
        next.AsObject().Clear();
        foreach (var (name, member) in members)
        {
            if (first[name] is { } known && !IsRegister(name)) Join(known, member!);
            else first[name] = member;
        }
    }

    private bool Exceeds(OperationLimits most) => _bytes > most.OperationBytesMax || _items > most.OperationItemsMax;

    private void Measure(JsonNode step)
    {
        _bytes += Encoding.UTF8.GetByteCount(step.ToJsonString(Relaxed));
        _items += ItemsOf(step);
    }
}
