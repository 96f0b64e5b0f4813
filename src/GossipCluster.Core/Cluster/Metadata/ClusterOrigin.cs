using System.Globalization;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>When a cluster began, and when it last received a copy of data.</summary>
/// <remarks>
/// A cluster refuses clusters of its name that were formed before its last restore or import began. A restore writes values as new writes,
/// so a merge with the original cluster would double each counter. Refusing every cluster with another id would also refuse a first seed
/// that has lost its disk. Refusing only the source is impossible, because an import does not know where its file came from.
/// <para>
/// The rule compares the clocks of two machines. It also refuses a cluster that was formed in a network partition before an import. A clone
/// of a disk has the same origin, so <c>NameDecision</c> must keep it out.
/// </para>
/// </remarks>
/// <param name="Id">See <see cref="ClusterFacts.Id"/>.</param>
/// <param name="FormedAt">In milliseconds since 1970 UTC; 0 if an older version formed it.</param>
/// <param name="LoadedAt">When the last restore or import began; 0 if there was none.</param>
public readonly record struct ClusterOrigin(ulong Id, long FormedAt, long LoadedAt = 0)
{
    /// <summary>The binary form. In the value of an entry, later versions may add fields.</summary>
    public static readonly Form<ClusterOrigin> Form = Forms.Fields(
        Forms.Fixed64, Forms.Long, Forms.Long,
        (id, formedAt, loadedAt) => new ClusterOrigin(id, formedAt, loadedAt), origin => (origin.Id, origin.FormedAt, origin.LoadedAt));

    /// <summary>The name of its entry. Clusters that have merged keep one each.</summary>
    public string EntryName => MetadataName.OriginPrefix + Id.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>Returns the binary form.</summary>
    public byte[] ToBytes()
    {
        var writer = new WireWriter(32);
        Form.Write(writer, this);
        return writer.ToArray();
    }

    /// <summary>Reads the binary form; null if the bytes are anything else.</summary>
    public static ClusterOrigin? FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var origin = Form.Read(ref reader);
        return reader.Failed ? null : origin;
    }
}

/// <summary>Decides whether the nodes of two clusters with one name may exchange anything. Immutable.</summary>
/// <remarks>
/// A restore or import writes values as new writes. If they meet the writes that they are a copy of, counts and lists double. So a cluster
/// that has loaded data keeps out every other one that existed at that time. A younger one is a node that has lost its disk, and merges.
/// </remarks>
public sealed class Lineage
{
    private readonly HashSet<ulong> _ids;

    private Lineage(List<ClusterOrigin> origins)
    {
        _ids = [.. origins.Select(origin => origin.Id)];
        if (origins.Count == 0) return;
        Own = origins.MinBy(origin => (origin.FormedAt, origin.Id)) with { LoadedAt = origins.Max(origin => origin.LoadedAt) };
    }

    /// <summary>That of a node that knows no cluster.</summary>
    public static Lineage None { get; } = new([]);

    /// <summary>The oldest of the clusters that have merged into this one, with the last load of any; null if none is known.</summary>
    public ClusterOrigin? Own { get; }

    /// <summary>True if the cluster has received a copy of data.</summary>
    public bool IsLoaded => Own?.LoadedAt > 0;

    /// <summary>Reads the lineage from the metadata.</summary>
    public static Lineage Of(MetadataTable table)
    {
        var origins = OriginsIn(table);
        if (origins.Count == 0 && IdIn(table) is { } unknownAge) origins.Add(new ClusterOrigin(unknownAge, FormedAt: 0));
        var lineage = new Lineage(origins);
        if (IdIn(table) is { } id) lineage._ids.Add(id);
        return lineage;
    }

    /// <summary>The entry that gives a cluster of an older version its origin; null if it has one.</summary>
    public static MetadataEntry? OfOlderCluster(MetadataTable table, NodeName author) =>
        OriginsIn(table).Count == 0 && Of(table).Own is { } origin ? EntryOf(table, origin, author) : null;

    /// <summary>The entry that stores an origin.</summary>
    public static MetadataEntry EntryOf(MetadataTable table, ClusterOrigin origin, NodeName author)
    {
        ArgumentNullException.ThrowIfNull(table);
        return table.Next(origin.EntryName, author, origin.ToBytes());
    }

    /// <summary>False if this cluster may hold a copy of data that the other one has.</summary>
    /// <param name="other">Null if the sender has named no origin.</param>
    public bool Admits(ClusterOrigin? other) =>
        !IsLoaded || (other is { } known && (_ids.Contains(known.Id) || known.FormedAt > Own!.Value.LoadedAt));

    /// <summary>True if the other cluster keeps this one out, unless it knows that they have merged.</summary>
    public bool MayBeRefusedBy(ClusterOrigin other) =>
        other.LoadedAt > 0 && !_ids.Contains(other.Id) && Own is { } own && own.FormedAt <= other.LoadedAt;

    private static ulong? IdIn(MetadataTable table) =>
        table.Find(MetadataName.Cluster) is { } entry ? ClusterFacts.FromValue(entry.Value.Span)?.Id : null;

    private static List<ClusterOrigin> OriginsIn(MetadataTable table)
    {
        ArgumentNullException.ThrowIfNull(table);
        var entries = table.Under(MetadataName.OriginPrefix);
        return [.. entries.Select(entry => ClusterOrigin.FromBytes(entry.Value.Span)).OfType<ClusterOrigin>()];
    }
}
