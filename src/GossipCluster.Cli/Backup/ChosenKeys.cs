using GossipCluster.Cli.Writing;

namespace GossipCluster.Cli.Backup;

/// <summary>The keys of a backup that <c>show</c> or <c>restore-keys</c> names.</summary>
internal sealed class ChosenKeys(BackupFolder folder, IReadOnlyList<BackupManifest> chain, KeyScope scope)
{
    /// <exception cref="CommandException">The backup is damaged.</exception>
    public async Task VerifyAsync(CancellationToken cancel)
    {
        if (await folder.VerifyAsync(chain, cancel) is [var wrong, ..]) throw new CommandException(wrong);
    }

    public IAsyncEnumerable<KeyContent> ReadAsync(CancellationToken cancel) => BackupReader.PartitionsOf(chain).ToAsyncEnumerable()
        .SelectMany(partition => BackupReader.KeysOfAsync(folder, chain, partition.N, partition.Partition, cancel))
        .Where(scope.Contains);
}
