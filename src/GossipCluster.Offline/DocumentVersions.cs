namespace GossipCluster.Offline;

/// <summary>One document of a <see cref="FailedChange"/>.</summary>
public sealed class DocumentVersions<T>(T? start, T? mine, T? present)
    where T : class
{
    /// <summary>The document before the change. Null if there was none, or if the device no longer knows it.</summary>
    public T? Start => start;

    /// <summary>The document after the change. Null if the change deletes it.</summary>
    public T? Mine => mine;

    /// <summary>The document that the device shows now. Null if it is deleted, or has left the selection.</summary>
    public T? Present => present;
}
