using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Transfer.Files;

namespace GossipCluster.Cli.Transfer;

/// <summary>Finds what a node would refuse in a value, before anything is written. It throws <see cref="InvalidDataException"/>.</summary>
internal static class ValueCheck
{
    /// <param name="key">A key whose data type is known.</param>
    /// <param name="isRedis">True if it is a map in the bucket type of Redis clients, which can hold more than other maps.</param>
    public static void Check(FileKey key, bool isRedis)
    {
        if (key.Initial is not null && key.Datatype != "limit") throw new InvalidDataException("Only a limit has an initial stock.");
        if (key.Registers is not null && key.Datatype != "hll") throw new InvalidDataException("Only a HyperLogLog has registers.");
        if (key.Datatype == "hll") HllForm.RegistersOf(key.Registers);
        else ValueForm.Check(key.Datatype!, key.Value, new ValuePlace("value", isRedis, Depth: 0));
        if (key.Initial is { } initial) LimitForm.CheckStock(initial, "initial");
    }
}
