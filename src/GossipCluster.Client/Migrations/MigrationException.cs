namespace GossipCluster.Client;

/// <summary>A migration has visited all keys, but could not migrate some documents. Correct the causes, and repeat it.</summary>
public sealed class MigrationException : Exception
{
    internal const int FailuresMax = 100;

    internal MigrationException(MigrationProgress progress, IReadOnlyDictionary<string, Exception> failures)
        : base(MessageOf(progress, failures.First()), failures.First().Value)
    {
        Progress = progress;
        Failures = failures;
    }

    /// <summary>The final numbers.</summary>
    public MigrationProgress Progress { get; }

    /// <summary>The first 100 keys that have failed, with their causes.</summary>
    public IReadOnlyDictionary<string, Exception> Failures { get; }

    private static string MessageOf(MigrationProgress progress, KeyValuePair<string, Exception> first) =>
        $"{progress.Failed} of {progress.Total} documents could not be migrated. The first is '{first.Key}': {first.Value.Message}";
}
