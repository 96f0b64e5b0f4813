namespace GossipCluster.Offline.Rules;

/// <summary>For the application: the documents that may look different now, and the changes that have just failed.</summary>
internal sealed record Received(IReadOnlyList<string> ChangedKeys, IReadOnlyList<Change> Failed)
{
    public static readonly Received Nothing = new([], []);

    public IReadOnlyList<string> SavedKeys { get; init; } = [];

    /// <summary>The changes that have got a new run and number, because others had taken theirs.</summary>
    public IReadOnlyList<Change> Moved { get; init; } = [];
}
