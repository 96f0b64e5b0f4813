using System.Security.Cryptography;

namespace GossipCluster.Cli.Backup;

/// <summary>A file of a partition that can be read, wherever it is.</summary>
/// <param name="Path">Its path or address, for messages.</param>
/// <param name="Open">Opens the compressed lines, decrypted if necessary. The stream allows only asynchronous reads.</param>
internal sealed record BackupSource(string Path, Func<Stream> Open)
{
    /// <summary>The SHA-256 of the compressed lines, in lower-case hex.</summary>
    public async Task<string> HashAsync(CancellationToken cancel)
    {
        await using var stream = Open();
        return Convert.ToHexStringLower(await SHA256.HashDataAsync(stream, cancel));
    }
}
