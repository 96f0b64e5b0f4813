namespace GossipCluster.Actors.Storage;

/// <summary>The snapshots of one node, as a storage engine keeps them: rows of bytes with a name and a number. Usable once the commit log is open.</summary>
internal interface ISnapshotStore
{
    /// <summary>The row of this name with the highest number up to a limit; null if there is none.</summary>
    Task<SnapshotRow?> Load(string name, long numberMax);

    /// <summary>Writes a row.</summary>
    Task Save(string name, SnapshotRow row);

    /// <summary>Deletes the rows of this name up to a number.</summary>
    Task Delete(string name, long numberMax);

    /// <summary>Returns free space to the file system, one bounded step.</summary>
    /// <param name="freeBytesMax">How much of it to keep for later use.</param>
    /// <returns>True if there is more to return.</returns>
    Task<bool> Tidy(long freeBytesMax);

    /// <summary>Removes the traces of deleted rows from the files, if these belong to this node.</summary>
    Task Scrub();
}

/// <summary>One row of a snapshot store.</summary>
internal sealed record SnapshotRow(long Number, byte[] Bytes);
