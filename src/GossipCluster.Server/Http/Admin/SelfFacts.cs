using System.Collections.Immutable;

namespace GossipCluster.Node.Http.Admin;

/// <summary>Facts that only the node itself knows. Tools use them to compare nodes.</summary>
/// <param name="ClusterName">The cluster name in its settings.</param>
/// <param name="ClusterId">The id of its cluster; null while it is not in one.</param>
/// <param name="Secret">A fingerprint of the cluster secret. Equal secrets have equal fingerprints.</param>
/// <param name="Starts">The times of the last ten starts on this disk, the oldest first.</param>
internal sealed record SelfFacts(string ClusterName, ulong? ClusterId, string Secret, ImmutableArray<DateTimeOffset> Starts)
{
    /// <summary>The data directory.</summary>
    public string DataFolder { get; init; } = string.Empty;

    /// <summary>The clock of the machine; null if it is the clock that the node uses.</summary>
    public DateTimeOffset? MachineTime { get; init; }

    /// <summary>True while the node does not use the clock of its machine, because other clocks show that it is wrong.</summary>
    public bool UsesClusterTime { get; init; }

    /// <inheritdoc cref="Actors.Metadata.ClusterDirectory.StartedOutsideRing"/>
    public bool StartedOutsideRing { get; init; }

    /// <summary>True if it would form a new cluster on an empty disk, without an answer from any other node.</summary>
    public bool FormsAlone { get; init; }

    /// <summary>The number of its seeds.</summary>
    public int SeedCount { get; init; }

    /// <summary>Free and total bytes of the file system with the data; null if unknown.</summary>
    public (long Free, long Total)? Disk { get; init; }

    /// <summary>False if it keeps all values in memory, whatever their bucket types say.</summary>
    public bool DiskTakesValues { get; init; } = true;

    /// <summary>How much of its memory is in use, 0 to 100.</summary>
    public int MemoryPercent { get; init; }

    /// <summary>When the database last lost the end of the log; null if it never did.</summary>
    public DateTimeOffset? LogShortenedAt { get; init; }

    /// <summary>When the certificate for HTTPS expires; null without one.</summary>
    public DateTimeOffset? CertificateEnd { get; init; }

    /// <summary>Whether everybody who reaches the node may do everything, although other machines can reach it.</summary>
    public bool IsOpen { get; init; }

    /// <summary>The limit on the size of its hints in bytes.</summary>
    public long HintBytesMax { get; init; }
}

/// <summary>Reads these facts.</summary>
internal interface ISelfSource
{
    /// <summary>The facts as of now.</summary>
    SelfFacts Read();
}
