using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using GossipCluster.Actors.Configuration;

namespace GossipCluster.Actors.Storage;

/// <summary>Which database holds a node's log and snapshots.</summary>
public enum StorageProvider
{
    /// <summary>Two files in the node's own directory. Nothing has to be installed.</summary>
    Sqlite,

    /// <summary>A PostgreSQL server.</summary>
    PostgreSql,
}

/// <summary>Settings of a node's storage. Nodes may have different ones. Settings that are not browsable come from the node's own options.</summary>
public sealed record StorageOptions
{
    /// <summary>The path of these settings in the configuration.</summary>
    public const string Section = "gossip-cluster:storage";

    private const int KiB = 1 << 10;
    private const int MiB = 1 << 20;

    /// <summary>Which database.</summary>
    /// <value>Default: <see cref="StorageProvider.Sqlite"/>.</value>
    [Browsable(false)]
    public StorageProvider Provider { get; init; } = StorageProvider.Sqlite;

    /// <summary>SQLite only: the directory of the files. It belongs to one node, which locks it.</summary>
    /// <value>A path. Default: <c>data</c> in the working directory.</value>
    [Browsable(false)]
    public string DataDirectory { get; init; } = "data";

    /// <summary>PostgreSQL only: the connection string, as Npgsql reads it.</summary>
    [Browsable(false)]
    public string ConnectionString { get; init; } = "";

    /// <summary>The owner of the rows, if nodes share a database: a prefix of every id in it.</summary>
    /// <value>Up to 64 characters. Default: the node's name with PostgreSQL, and none with SQLite.</value>
    [Browsable(false)]
    public string Owner { get; init; } = "";

    /// <summary>The largest event of the log. A single append may exceed it.</summary>
    /// <value>1 KiB to 64 MiB. Default: 1 MiB, which holds ten thousand small deltas.</value>
    [Range(KiB, 64 * MiB)]
    public int EventBytesMax { get; init; } = MiB;

    /// <summary>When more bytes than this wait for the disk, the node refuses writes. It still completes those that it accepted before.</summary>
    /// <value>64 KiB to 4 GiB. Default: 64 MiB, which takes half a second on a fast disk and a minute on a slow one.</value>
    [Range(64L * KiB, 4096L * MiB)]
    public long AppendBytesMax { get; init; } = 64 * MiB;

    /// <summary>When a write to the disk takes longer than this, the node refuses further writes until it is done.</summary>
    /// <value>10 ms to 1 minute. Default: 2 seconds, a thousand times what a healthy disk needs.</value>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:01:00")]
    public TimeSpan WriteOverdueAfter { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>When a call to the database is given up. Its outcome is then unknown, and the storage finds out.</summary>
    /// <value>100 ms to 10 minutes. Default: 30 seconds. If the disk hangs for less, writes are only delayed.</value>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:10:00")]
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>PostgreSQL only: how often an idle node checks the connection that holds the lock on its rows.</summary>
    /// <value>100 ms to 1 hour. Default: 5 seconds.</value>
    [Range(typeof(TimeSpan), "00:00:00.100", "01:00:00")]
    public TimeSpan LockCheckInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a start waits for the next rows from the database.</summary>
    /// <value>100 ms to 1 hour. Default: 2 minutes, for a database that has to recover first.</value>
    [Range(typeof(TimeSpan), "00:00:00.100", "01:00:00")]
    public TimeSpan RecoveryEventTimeout { get; init; } = TimeSpan.FromSeconds(120);

    /// <summary>The pause after the first failure of the database. Each further failure doubles it.</summary>
    /// <value>10 ms up to <see cref="BackoffMax"/>. Default: 200 ms.</value>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:10:00")]
    public TimeSpan BackoffMin { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>The longest pause between two attempts.</summary>
    /// <value>From <see cref="BackoffMin"/> to 10 minutes. Default: 10 seconds, so that a repaired database is noticed soon.</value>
    [Range(typeof(TimeSpan), "00:00:00.010", "00:10:00")]
    public TimeSpan BackoffMax { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The total size of all facts, such as the ring and the bucket types.</summary>
    /// <value>64 KiB to 256 MiB. Default: 8 MiB. Each snapshot writes all of them.</value>
    [Range(64 * KiB, 256 * MiB)]
    public int FactsBytesMax { get; init; } = 8 * MiB;

    /// <summary>The size of one part of a snapshot. A single record may exceed it.</summary>
    /// <value>1 KiB to 64 MiB. Default: 1 MiB.</value>
    [Range(KiB, 64 * MiB)]
    public int SnapshotChunkBytesMax { get; init; } = MiB;

    /// <summary>Snapshots begin when the log is longer than this and longer than <see cref="TailPercentOfSnapshots"/> allows. Each event counts as its size plus 256 bytes.</summary>
    /// <value>16 KiB to 1 TiB. Default: 64 MiB, which a start reads in about three seconds. With less, snapshots slow a busy node.</value>
    [Range(16L * KiB, 1L << 40)]
    public long TailBytesMax { get; init; } = 64 * MiB;

    /// <summary>How long the log may become, as a percentage of the size of all snapshots.</summary>
    /// <value>0 to 10,000. Default: 100, so that each byte is written about twice at most.</value>
    [Range(0, 10_000)]
    public int TailPercentOfSnapshots { get; init; } = 100;

    /// <summary>How long a shard may take for the next part of a snapshot before the snapshot is given up.</summary>
    /// <value>100 ms to 1 hour. Default: 1 minute.</value>
    [Range(typeof(TimeSpan), "00:00:00.100", "01:00:00")]
    public TimeSpan SnapshotTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How long snapshots and cuts of the log pause between two steps while writes wait.</summary>
    /// <value>0 to 10 seconds. Default: 20 ms.</value>
    [Range(typeof(TimeSpan), "00:00:00", "00:00:10")]
    public TimeSpan SnapshotPause { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>How many bytes of the log are deleted, or returned to the file system, in one step. Writes wait for a step.</summary>
    /// <value>64 KiB to 1 GiB. Default: 16 MiB, which takes some ten milliseconds.</value>
    [Range(64 * KiB, 1024 * MiB)]
    public int CutBytesMax { get; init; } = 16 * MiB;

    /// <summary>How much free space a database file keeps for later use, at most. With little data, it keeps less.</summary>
    /// <value>From 0. Default: 64 MiB, so that a log that is cut and grows again uses the same space.</value>
    [Range(0L, long.MaxValue)]
    public long FreeBytesMax { get; init; } = 64 * MiB;

    /// <summary>How many replicas a start rebuilds at the same time.</summary>
    /// <value>0 to 64. Default: 0, which means one for each processor, at most 8.</value>
    [Range(0, 64)]
    public int RecoveryLaneCount { get; init; }

    /// <summary>The pause after a number of failures in a row.</summary>
    internal TimeSpan Backoff(int failures)
    {
        var pause = BackoffMin * Math.Pow(2, Math.Min(failures, 30));
        return pause < BackoffMax ? pause : BackoffMax;
    }

    /// <summary>One sentence for each wrong setting.</summary>
    public IReadOnlyList<string> Problems()
    {
        var problems = new List<string>();
        if (!Enum.IsDefined(Provider)) problems.Add($"{nameof(Provider)}: {string.Join(" or ", Enum.GetNames<StorageProvider>())}, not {Provider}.");
        if (Provider == StorageProvider.Sqlite && string.IsNullOrWhiteSpace(DataDirectory)) problems.Add($"{nameof(DataDirectory)}: SQLite needs a directory.");
        if (Provider == StorageProvider.PostgreSql && string.IsNullOrWhiteSpace(ConnectionString)) problems.Add($"{nameof(ConnectionString)}: PostgreSQL needs one.");
        if (Owner.Length > 64) problems.Add($"{nameof(Owner)}: up to 64 characters, not {Owner.Length}.");
        if (BackoffMin > BackoffMax) problems.Add($"{nameof(BackoffMin)} must not be longer than {nameof(BackoffMax)}.");
        return [.. problems, .. HoconOptions.RangeErrorsOf(this)];
    }

    /// <summary>Returns these settings if they are valid.</summary>
    /// <exception cref="InvalidOperationException">They are not; the message lists every problem.</exception>
    public StorageOptions Validated() =>
        Problems() is { Count: > 0 } problems ? throw new InvalidOperationException($"{Section}: {string.Join(' ', problems)}") : this;
}
