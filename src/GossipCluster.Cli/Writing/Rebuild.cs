using System.Text.Json.Nodes;
using GossipCluster.Cli.DataTypes;

namespace GossipCluster.Cli.Writing;

/// <summary>Writes values back: turns the value of a key into the operations that make it.</summary>
internal static class Rebuild
{
    /// <summary>The operations that make the value of a key, as for <c>op</c> of a batch. They keep what is there.</summary>
    /// <exception cref="CommandException">The data type is unknown, or the value does not fit it.</exception>
    public static IReadOnlyList<JsonNode> OperationsOf(KeyContent key)
    {
        try
        {
            return [.. OperationsOfKey(key)];
        }
        catch (Exception wrong) when (wrong is InvalidOperationException or FormatException or OverflowException or KeyNotFoundException)
        {
            throw new CommandException($"The backup is damaged: {key.Type}/{key.Bucket}/{key.Key} has no value of a {key.Datatype}.");
        }
    }

    private static IEnumerable<JsonNode> OperationsOfKey(KeyContent key) =>
        key.Registers is { } registers ? [new JsonObject { ["merge"] = registers }]
        : key.Initial is { } initial ? [new JsonObject { ["initial"] = initial, ["increment"] = key.Value.GetInt64() - initial }]
        : ValueForm.OperationsOf(key.Datatype, key.Value);
}
