using System.Diagnostics;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>Finds the code of a data type. Each type is in one file of this folder: its operation, its value, and how items make the value.</summary>
internal static class DataTypes
{
    /// <summary>Creates an empty value builder.</summary>
    public static ValueBuilder NewValue(DataType type) => type switch
    {
        DataType.Counter => new CounterBuilder(),
        DataType.Set or DataType.GSet => new SetBuilder(type),
        DataType.Register => new RegisterBuilder(),
        DataType.Flag => new FlagBuilder(),
        DataType.Hll => new HllBuilder(),
        DataType.Map => new MapBuilder(),
        DataType.Limit => new LimitLedger(),
        DataType.List => new ListBuilder(),
        DataType.SortedSet => new SortedSetBuilder(),
        DataType.Document => new DocumentBuilder(),
        _ => throw new UnreachableException($"No value of type {type}."),
    };

    /// <summary>Reads what <see cref="Operation.Write"/> wrote. The result is void if the reader has failed.</summary>
    public static Operation ReadOperation(DataType type, ref WireReader reader, int depth) => type switch
    {
        DataType.Counter => new Operation.Increment(reader.ReadSigned()),
        DataType.Set => new Operation.UpdateSet(ElementList.Read(ref reader), ElementList.Read(ref reader)),
        DataType.GSet => new Operation.AddToGSet(ElementList.Read(ref reader)),
        DataType.Register => new Operation.Assign(reader.ReadPrefixed().ToArray()),
        DataType.Flag => new Operation.SetFlag(reader.ReadByte() == 1),
        DataType.Hll => new Operation.AddToHll(ElementList.Read(ref reader)) { Merge = reader.ReadPrefixed().ToArray() },
        DataType.Map => Operation.UpdateMap.Read(ref reader, depth),
        DataType.Limit => new Operation.ChangeLimit(reader.ReadSigned(), reader.ReadLong()),
        DataType.List => new Operation.UpdateList(ElementList.Read(ref reader), ElementList.Read(ref reader)) { Remove = ElementList.Read(ref reader), RemoveAt = ElementList.Read(ref reader) },
        DataType.SortedSet => Operation.UpdateSortedSet.Read(ref reader),
        DataType.Document => DocumentWire.Read(ref reader),
        _ => throw new UnreachableException($"No operation for type {type}."),
    };
}
