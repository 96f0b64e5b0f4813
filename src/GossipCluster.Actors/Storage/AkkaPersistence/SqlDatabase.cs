using System.Data.Common;

namespace GossipCluster.Actors.Storage.AkkaPersistence;

/// <summary>An SQL database under Akka.Persistence.Sql: what the plugin must know about it, and the one connection that writes the log.</summary>
/// <remarks>To support another database, derive from this class and add it to <c>StorageEngine</c>.</remarks>
internal abstract class SqlDatabase : IDisposable
{
    /// <summary>The plugin's name for this kind of database (<c>provider-name</c>).</summary>
    public abstract string Provider { get; }

    /// <summary>The plugin's connection string for the log.</summary>
    public abstract string LogConnectionString { get; }

    /// <summary>The plugin's connection string for the snapshots.</summary>
    public abstract string SnapshotConnectionString { get; }

    /// <summary>Runs on every connection that was opened, so that its commits wait for the disk.</summary>
    public abstract string WaitForDiskSql { get; }

    /// <summary>See <see cref="ICommitLog.LosesClaimWithConnection"/>.</summary>
    public abstract bool LosesClaimWithConnection { get; }

    /// <summary>Claims the node's rows and opens the connection that writes the log. Blocks.</summary>
    /// <exception cref="IOException">Another process has claimed them.</exception>
    public abstract DbConnection Connect();

    /// <summary>Takes over the result of <see cref="Connect"/>, to write the log with this id.</summary>
    public abstract LogConnection LogOn(DbConnection connection, string id);

    /// <summary>See <see cref="ICommitLog.Tidy"/>. Blocks.</summary>
    public virtual bool TidyLog(long freeBytesMax) => false;

    /// <summary>See <see cref="ISnapshotStore.Tidy"/>. Blocks.</summary>
    public virtual bool TidySnapshots(long freeBytesMax) => false;

    /// <summary>See <see cref="ICommitLog.Scrub"/>. Blocks.</summary>
    public virtual void ScrubLog()
    {
    }

    /// <summary>See <see cref="ISnapshotStore.Scrub"/>. Blocks.</summary>
    public virtual void ScrubSnapshots()
    {
    }

    /// <summary>Leaves the data complete in its files. Blocks.</summary>
    public virtual void Flush()
    {
    }

    /// <summary>Gives up the claim, if it does not end with the connection.</summary>
    public virtual void Dispose()
    {
    }
}
