using System.Globalization;
using System.Security.Cryptography;
using GossipCluster.Cli.Writing;

namespace GossipCluster.Cli.Backup;

/// <summary>The keys of a backup that <c>show</c> or <c>restore-keys</c> names.</summary>
internal sealed class ChosenKeys(BackupFolder folder, IReadOnlyList<BackupManifest> chain, KeyScope scope)
{
    private readonly bool _mayHaveDevices = chain[0].Types.EnumerateArray()
        .Any(type => type.TextOf("name") == scope.Type && RestoreNotices.AreNeededFor(type.GetProperty("props")));

    /// <summary>True to give documents new identities, as if somebody had rescued them by hand.</summary>
    /// <remarks>A backup of another cluster can have changes that the marks of this one lack. Devices would add these again.</remarks>
    public bool RenewsIdentities { get; init; }

    /// <exception cref="CommandException">The backup is damaged.</exception>
    public async Task VerifyAsync(CancellationToken cancel)
    {
        if (await folder.VerifyAsync(chain, cancel) is [var wrong, ..]) throw new CommandException(wrong);
    }

    public IAsyncEnumerable<KeyContent> ReadAsync(CancellationToken cancel) => BackupReader.PartitionsOf(chain).ToAsyncEnumerable()
        .SelectMany(partition => BackupReader.KeysOfAsync(folder, chain, partition.N, partition.Partition, cancel))
        .Where(scope.Contains)
        .Select(key => RenewsIdentities && _mayHaveDevices ? key with { Identity = NewIdentity() } : key);

    /// <summary>It is even. An odd one would say that the document has started from its defaults.</summary>
    private static string NewIdentity() => (2L * RandomNumberGenerator.GetInt32(int.MaxValue)).ToString("x8", CultureInfo.InvariantCulture);
}
