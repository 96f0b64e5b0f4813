using GossipCluster.Core.Data.Devices;
using GossipCluster.Core.Data.Documents;
using GossipCluster.Core.Data.Documents.Atomic;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Redis.Atomic;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data;

/// <summary>Registers the data types, and the operations that belong to no data type.</summary>
/// <remarks>The kernel reaches features only through this class. It asks what a stored or sent number means.</remarks>
internal static class Catalog
{
    /// <summary>A <see cref="TypeDefinition"/> for each <see cref="DataType"/>.</summary>
    public static IReadOnlyList<ItemLayout> Layouts { get; } =
    [
        new CounterType(),
        new SetType(DataType.Set),
        new SetType(DataType.GSet),
        new RegisterType(),
        new FlagType(),
        new HllType(),
        new MapType(),
        new LimitType(),
        new ListType(),
        new SortedSetType(),
        new DocumentType(),
    ];

    /// <summary>The receipts of each protocol.</summary>
    public static IEnumerable<Receipts> Receipts => [BatchRunner.Receipts, SessionReceipts.Replies];

    public static Form<KeyNumbering> NumberingForm => Numbering.Form;

    /// <summary>The binary form for an <see cref="Operation.Code"/>; null for the operations of data types and of the kernel.</summary>
    public static ICase<Operation>? FormOf(byte code) => code switch
    {
        OnDevices.WireCode => DeviceWire.Form,
        SearchBucket.WireCode => SearchBucket.Form,
        AtomicBatch.WireCode => AtomicBatch.Form,
        FindDuplicates.WireCode => FindDuplicates.Form,
        RunInBucket.WireCode => RunInBucket.Form,
        RunCommands.WireCode => RunCommands.Form,
        RunInBucket.TrackedWireCode => RunInBucket.TrackedForm,
        RunCommands.TrackedWireCode => RunCommands.TrackedForm,
        _ => null,
    };

    /// <summary>True in the two bucket types that hold the databases of Redis clients.</summary>
    public static bool MayBeHuge(Key key, DataType type) =>
        type == DataType.Map && (key.TypeBytes.SequenceEqual("redis"u8) || key.TypeBytes.SequenceEqual("redis-atomic"u8));
}
