namespace GossipCluster.Offline;

/// <summary>A document that this device and somebody else have changed at the same place. Each version is an object of its own.</summary>
public sealed class Conflict<T>(string key, T start, T mine, T present, T merged)
    where T : class
{
    /// <summary>The key of the document.</summary>
    public string Key => key;

    /// <summary>The document that the device had, without its refused changes.</summary>
    public T Start => start;

    /// <summary><see cref="Start"/> with the refused changes. As a result, it undoes all that others have changed meanwhile.</summary>
    public T Mine => mine;

    /// <summary>The document as it is now. As a result, it drops the refused changes.</summary>
    public T Present => present;

    /// <summary><see cref="Present"/> with the refused changes. Where both have assigned a member, it has the device's value.</summary>
    public T Merged => merged;
}
