using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Cli.DataTypes;

/// <summary>Where a value stands in a file.</summary>
/// <param name="What">Its name in an error.</param>
/// <param name="IsRedis">True in the bucket type of Redis clients, whose maps can hold more than other maps.</param>
/// <param name="Depth">The number of maps around it.</param>
internal sealed record ValuePlace(string What, bool IsRedis, int Depth);

/// <summary>What imports and restores must know of a data type: which values are valid, and how to write one.</summary>
internal abstract class ValueForm
{
    // Large values take several steps. An element has at least 3 characters, so a map stays below a node's 100,000 items.
    protected const int ItemsMax = 1_000;
    protected const int LengthMax = 1 << 18;

    private static readonly Dictionary<string, ValueForm> ByName = new(StringComparer.Ordinal)
    {
        ["counter"] = new CounterForm(),
        ["document"] = new DocumentForm(),
        ["flag"] = new FlagForm(),
        ["gset"] = new SetForm(),
        ["hll"] = new HllForm(),
        ["limit"] = new LimitForm(),
        ["list"] = new ListForm(),
        ["map"] = new MapForm(),
        ["register"] = new RegisterForm(),
        ["set"] = new SetForm(),
        ["sortedset"] = new SortedSetForm(),
    };

    /// <exception cref="InvalidDataException">A node would refuse the value.</exception>
    public static void Check(string datatype, JsonElement value, ValuePlace place)
    {
        var form = Find(datatype)
            ?? throw new InvalidDataException($"This version of gossip does not know the data type {Excerpt.Quote(datatype)}.");
        form.Check(value, place);
    }

    /// <summary>The operations that make the value in a new key; at least one.</summary>
    public static IEnumerable<JsonNode> OperationsOf(string datatype, JsonElement value) => Find(datatype)?.OperationsOf(value)
        ?? throw new CommandException($"This version of gossip does not know the data type '{datatype}'. Use a newer one.");

    /// <summary>True if writing the value twice changes the key twice.</summary>
    public static bool Adds(string datatype, JsonElement value) => Find(datatype)?.Adds(value) ?? false;

    public static ValueForm? Find(string datatype) => ByName.GetValueOrDefault(datatype);

    protected static void CheckSize(byte[] bytes, string what, int bytesMax)
    {
        if (bytes.Length > bytesMax) throw new InvalidDataException($"{what} has {bytes.Length} bytes; at most {bytesMax} are allowed.");
    }

    protected abstract void Check(JsonElement value, ValuePlace place);

    protected abstract IEnumerable<JsonNode> OperationsOf(JsonElement value);

    protected abstract bool Adds(JsonElement value);
}
