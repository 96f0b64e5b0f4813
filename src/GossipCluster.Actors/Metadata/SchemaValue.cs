using System.Text;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Actors.Metadata;

/// <summary>The binary forms of a bucket type and of a bucket's properties: the values of the entries <c>type/name</c> and <c>bucket/type/name</c>.</summary>
/// <remarks>
/// Type: version byte, data type, n_val, properties; from version 2 on a priority; from version 3 on a flag that is 1 for a retired type; from version 4 on the time for retries, in seconds; from version 5 on the time to live of new keys in seconds plus 1, or 0 if they do not expire.
/// Version 6 adds the flag <c>evict</c>; before, only <c>caches</c> has it. Version 7 adds flags for <c>ttl</c> and <c>regions=all</c>.
/// Bucket: version byte, then 1 and properties, or 0 for a bucket that has none of its own any more.
/// Version 8, of both, adds flags for <c>decide=all</c> and <c>multi=one-key</c>. In a bucket, 0 follows the type, 1 is on, 2 is off.
/// Version 9 is that of an atomic type, with the fields of version 8.
/// Version 10 is that of a type with indexes: the fields of version 8, a flag for an atomic type, and the names of the indexes.
/// Version 11 adds the budget of scans, if that is not the default. Version 12 is that of a type whose values are on disk.
/// Properties: eight quorum values and flags, then the HLL precision. Quorum values are stored as clients write them, because <c>quorum</c> must not become a number.
/// </remarks>
internal static class SchemaValue
{
    private const byte Version = 1;

    // A later version is written only where the type needs it. Equal types then have equal bytes in every release.
    private const byte PriorityVersion = 2;
    private const byte RetiredVersion = 3;
    private const byte RetryVersion = 4;
    private const byte ExpiryVersion = 5;
    private const byte EvictVersion = 6;
    private const byte RegionsVersion = 7;
    private const byte DecisionsVersion = 8;
    private const byte AtomicVersion = 9;
    private const byte IndexesVersion = 10;
    private const byte BudgetVersion = 11;
    private const byte DiskVersion = 12;
    private const int WordBytesMax = 32;
    private const byte Inherited = 0, On = 1, Off = 2;

    public static byte[] Of(BucketType type)
    {
        var (priority, retired, retryWindow) = (type.Properties.Priority, type.Properties.Retired, type.Properties.RetryWindow);
        var version = type.Properties.IsOnDisk ? DiskVersion
            : type.Properties.ScanBudget != BucketProperties.ScanBudgetDefault ? BudgetVersion
            : !type.Properties.Indexes.Names.IsEmpty ? IndexesVersion
            : type.IsAtomic ? AtomicVersion
            : HasDecisionFlags(type.Properties) ? DecisionsVersion
            : type.Properties.WaitsForRegions ? RegionsVersion
            : NamesEvict(type) ? EvictVersion
            : type.Properties.TimeToLive is not null ? ExpiryVersion
            : retryWindow != BucketProperties.RetryWindowDefault ? RetryVersion
            : retired ? RetiredVersion
            : priority == 0 ? Version : PriorityVersion;
        var writer = Begin(version);
        writer.WriteByte((byte)type.DataType);
        writer.WriteCount(type.N);
        Write(writer, type.Properties);
        if (version >= PriorityVersion) writer.WriteCount(priority);
        if (version >= RetiredVersion) writer.WriteByte(retired ? (byte)1 : (byte)0);
        if (version >= RetryVersion) writer.WriteCount((int)retryWindow.TotalSeconds);
        var timeToLive = type.Properties.TimeToLive ?? TimeToLive.Never;
        if (version >= ExpiryVersion) writer.WriteCount(timeToLive == TimeToLive.Never ? 0 : 1 + (int)timeToLive.TotalSeconds);
        if (version >= EvictVersion) writer.WriteByte(type.Properties.Evict ? (byte)1 : (byte)0);
        if (version >= RegionsVersion) writer.WriteByte(type.Properties.TimeToLive is null ? (byte)0 : (byte)1);
        if (version >= RegionsVersion) writer.WriteByte(type.Properties.WaitsForRegions ? (byte)1 : (byte)0);
        if (version >= DecisionsVersion) WriteDecisions(writer, type.Properties);
        if (version >= IndexesVersion) writer.WriteByte(type.IsAtomic ? (byte)1 : (byte)0);
        if (version >= IndexesVersion) IndexList.Form.Write(writer, type.Properties.Indexes);
        if (version >= BudgetVersion) writer.WriteCount(type.Properties.ScanBudget);
        return writer.ToArray();
    }

    public static byte[] Of(BucketProperties? properties)
    {
        var version = HasDecisionFlags(properties) ? DecisionsVersion : Version;
        var writer = Begin(version);
        writer.WriteByte(properties is null ? (byte)0 : (byte)1);
        if (properties is not null) Write(writer, properties);
        if (version == DecisionsVersion) WriteOverrides(writer, properties!);
        return writer.ToArray();
    }

    /// <summary>Reads a type; null if the bytes are anything else.</summary>
    public static BucketType? ReadType(string name, ReadOnlySpan<byte> value)
    {
        var reader = new WireReader(value);
        var version = reader.ReadByte();
        if (version is < Version or > DiskVersion) reader.Fail("a bucket type of version 1 to 12");
        var dataType = (DataType)reader.ReadByte();
        if (!Enum.IsDefined(dataType)) reader.Fail("a data type");
        var n = reader.ReadInt(QuorumProperties.NMax, "an n_val");
        if (n < 1) reader.Fail("an n_val");
        var properties = Read(ref reader);
        if (version >= PriorityVersion) properties = properties with { Priority = reader.ReadInt(Core.Data.Replicas.Replica.PriorityMax, "a priority") };
        if (version >= RetiredVersion) properties = properties with { Retired = ReadFlag(ref reader) };
        if (version >= RetryVersion) properties = properties with { RetryWindow = TimeSpan.FromSeconds(reader.ReadInt(BucketProperties.RetrySecondsMax, "the time for retries")) };
        if (version >= ExpiryVersion) properties = properties with { TimeToLive = reader.ReadInt(BucketProperties.TimeToLiveSecondsMax + 1, "the time to live") is > 0 and var seconds ? TimeSpan.FromSeconds(seconds - 1) : TimeToLive.Never };
        properties = properties with { Evict = version >= EvictVersion ? ReadFlag(ref reader) : IsCaches(name, dataType, properties) };
        if (version >= RegionsVersion && !ReadFlag(ref reader)) properties = properties with { TimeToLive = null };
        if (version >= RegionsVersion) properties = properties with { WaitsForRegions = ReadFlag(ref reader) };
        if (version >= DecisionsVersion) properties = ReadDecisions(ref reader, properties);
        var isAtomic = version >= IndexesVersion ? ReadFlag(ref reader) : version == AtomicVersion;
        if (version >= IndexesVersion) properties = properties with { Indexes = IndexList.Form.Read(ref reader) };
        if (version >= BudgetVersion) properties = properties with { ScanBudget = reader.ReadInt(int.MaxValue, "the budget of scans") };
        properties = properties with { IsOnDisk = version == DiskVersion };
        return reader.AtEnd && properties.Quorums.Validate(n).Count == 0 && properties.Indexes.ConflictWith(dataType) is null
            ? new BucketType(name, dataType, n, properties) { IsAtomic = isAtomic }
            : null;
    }

    /// <summary>Reads a bucket's properties, null for a bucket that has none of its own. False if the bytes are anything else.</summary>
    public static bool TryReadBucket(ReadOnlySpan<byte> value, out BucketProperties? properties)
    {
        var reader = new WireReader(value);
        var version = reader.ReadByte();
        if (version is not (Version or DecisionsVersion)) reader.Fail("the properties of a bucket of version 1 or 8");
        properties = reader.ReadByte() switch
        {
            1 when version == DecisionsVersion => ReadOverrides(ref reader, Read(ref reader)),
            1 => Read(ref reader),
            0 => null,
            _ => Fail(ref reader),
        };
        return reader.AtEnd;
    }

    private static bool NamesEvict(BucketType type) => type.Properties.Evict != IsCaches(type.Name, type.DataType, type.Properties);

    private static bool HasDecisionFlags(BucketProperties? properties) =>
        properties is { DecidesAll: true } or { RefusesMultiKey: true } or { OverridesDecide: true } or { OverridesMulti: true };

    /// <summary>A cluster that is older than the built-in type can have another type with its name.</summary>
    private static bool IsCaches(string name, DataType type, BucketProperties properties) =>
        name == "caches" && type == DataType.Register && properties.TimeToLive is not null;

    private static WireWriter Begin(byte version)
    {
        var writer = new WireWriter();
        writer.WriteByte(version);
        return writer;
    }

    private static void WriteDecisions(WireWriter writer, BucketProperties properties)
    {
        writer.WriteByte(properties.DecidesAll ? (byte)1 : (byte)0);
        writer.WriteByte(properties.RefusesMultiKey ? (byte)1 : (byte)0);
    }

    private static BucketProperties ReadDecisions(ref WireReader reader, BucketProperties properties) =>
        properties with { DecidesAll = ReadFlag(ref reader), RefusesMultiKey = ReadFlag(ref reader) };

    private static void WriteOverrides(WireWriter writer, BucketProperties properties)
    {
        writer.WriteByte(properties.DecidesAll ? On : properties.OverridesDecide ? Off : Inherited);
        writer.WriteByte(properties.RefusesMultiKey ? On : properties.OverridesMulti ? Off : Inherited);
    }

    private static BucketProperties ReadOverrides(ref WireReader reader, BucketProperties properties)
    {
        var (decide, multi) = (reader.ReadByte(), reader.ReadByte());
        if (decide > Off || multi > Off) reader.Fail("decide and multi of a bucket");
        return properties with
        {
            DecidesAll = decide == On,
            OverridesDecide = decide != Inherited,
            RefusesMultiKey = multi == On,
            OverridesMulti = multi != Inherited,
        };
    }

    private static BucketProperties? Fail(ref WireReader reader)
    {
        reader.Fail("whether the bucket has properties");
        return null;
    }

    private static void Write(WireWriter writer, BucketProperties properties)
    {
        var quorums = properties.Quorums;
        foreach (var value in new[] { quorums.R, quorums.Pr, quorums.W, quorums.Dw, quorums.Pw, quorums.NodeConfirms })
            writer.WritePrefixed(Encoding.UTF8.GetBytes(value.ToString()));
        writer.WriteByte(quorums.NotFoundOk ? (byte)1 : (byte)0);
        writer.WriteByte(quorums.BasicQuorum ? (byte)1 : (byte)0);
        writer.WriteCount(properties.HllPrecision);
    }

    private static BucketProperties Read(ref WireReader reader)
    {
        var quorums = new QuorumProperties
        {
            R = ReadQuorum(ref reader),
            Pr = ReadQuorum(ref reader),
            W = ReadQuorum(ref reader),
            Dw = ReadQuorum(ref reader),
            Pw = ReadQuorum(ref reader),
            NodeConfirms = ReadQuorum(ref reader),
            NotFoundOk = ReadFlag(ref reader),
            BasicQuorum = ReadFlag(ref reader),
        };
        return new BucketProperties(quorums, reader.ReadInt(64, "a precision"));
    }

    private static QuorumValue ReadQuorum(ref WireReader reader)
    {
        if (QuorumValue.TryParse(Encoding.UTF8.GetString(reader.ReadPrefixed(WordBytesMax)), out var value)) return value;
        reader.Fail("a quorum value");
        return default;
    }

    private static bool ReadFlag(ref WireReader reader)
    {
        var flag = reader.ReadByte();
        if (flag > 1) reader.Fail("a flag");
        return flag == 1;
    }
}
