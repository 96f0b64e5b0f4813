using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The limits of one replica.</summary>
public sealed record ReplicaOptions
{
    /// <summary>The defaults.</summary>
    public static readonly ReplicaOptions Default = new();

    /// <summary>The most bytes of deltas in the log. Beyond it, the oldest entries keep only their keys, and peers that lack them receive the state of the key.</summary>
    /// <value>Bytes, at least 1. Default: 4 MiB, 40,000 writes of 100 bytes in each partition.</value>
    public int LogDeltaBytesMax { get; init; } = 4 << 20;

    /// <summary>The most entries in the log, with or without their deltas. Peers that lack older ones need a full transfer.</summary>
    /// <value>At least 1. The log also has at most twice as many ranges of dots. Default: 100,000, about 12 MB, or up to 24 MB if many entries have several ranges.</value>
    public int LogEntriesMax { get; init; } = 100_000;

    /// <summary>How much of a large key or of a partition is visited without a pause.</summary>
    /// <value>Bytes, at least 1. Default: 64 KiB, about 2,000 small elements or 500 small keys.</value>
    public int SliceBytes { get; init; } = 64 << 10;

    /// <summary>From this size on, in bytes, a key is read in slices.</summary>
    public long LargeKeyBytes => 4L * SliceBytes;

    /// <summary>From this size on, in bytes, a key is renamed with an alias. A smaller one is copied in a few milliseconds.</summary>
    public int AliasBytesMin { get; init; } = 256 << 10;

    /// <summary>The limits of operations and keys.</summary>
    public OperationLimits Limits { get; init; } = OperationLimits.Default;

    internal ShareRules ShareRules { get; init; } = ShareRules.Default;

    /// <summary>The file with the items of cold keys; null if the node keeps all values in memory.</summary>
    public IRowFile? RowFile { get; init; }

    internal ColdRules ColdRules { get; init; } = ColdRules.Default;

    /// <summary>The settings and services of features, such as an engine for scripts. Each feature finds its own.</summary>
    public FeatureList<object> Features { get; init; } = new();
}
