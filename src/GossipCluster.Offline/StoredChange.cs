using System.Text;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline;

/// <summary>A change in the file of a device.</summary>
public class StoredChange
{
    internal StoredChange(OfflineBucket bucket, Change change)
    {
        Bucket = bucket;
        Change = change;
    }

    /// <summary>Identifies the change among those that its bucket has now.</summary>
    public long Id => Change.Id;

    /// <summary>When the change was made, by the clock of the device.</summary>
    public DateTimeOffset MadeAt => Change.MadeAt;

    /// <summary>The documents that the change writes.</summary>
    public IReadOnlyList<string> Keys => [.. Change.Keys()];

    /// <summary>The steps as a JSON array, in the form of the operations of an atomic batch.</summary>
    public string Operations => Encoding.UTF8.GetString(RequestJson.Write(Change.Steps));

    internal OfflineBucket Bucket { get; }

    internal Change Change { get; }
}
