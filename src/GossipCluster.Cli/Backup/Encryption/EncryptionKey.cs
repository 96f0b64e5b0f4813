using GossipCluster.Commands.Security;

namespace GossipCluster.Cli.Backup.Encryption;

/// <summary>A key of the operator. Its text has the form of a cluster secret, whose checksum reveals a typing error.</summary>
/// <remarks>
/// The key is symmetric, because each run reads the earlier backups and verifies its own. All backups of a chain have the same key.
/// </remarks>
internal sealed class EncryptionKey
{
    private const int IdBytes = 8;

    private readonly byte[] _mainKey;

    private EncryptionKey(ClusterSecret secret)
    {
        _mainKey = secret.KeysFor("gossip backup 1")[0];
        Id = Convert.ToHexStringLower(secret.KeysFor("gossip backup id 1")[0].AsSpan(0, IdBytes));
    }

    /// <summary>A fingerprint, which is no secret.</summary>
    public string Id { get; }

    /// <summary>Reads keys that commas or line breaks separate.</summary>
    /// <param name="text">The keys.</param>
    /// <param name="source">Where the text is from. The error shows this, and never the text.</param>
    /// <exception cref="CommandException">The text has no key, or something else.</exception>
    public static IReadOnlyList<EncryptionKey> ParseAll(string text, string source)
    {
        var words = text.Split([',', '\n', '\uFEFF'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var secrets = words.Select(ClusterSecret.TryParse).OfType<ClusterSecret>().ToList();
        return secrets.Count > 0 && secrets.Count == words.Length
            ? secrets.ConvertAll(secret => new EncryptionKey(secret))
            : throw new CommandException($"{source} must contain encryption keys that 'gossip secret' created, one on each line.");
    }

    public static bool IsId(string text) => text.Length == 2 * IdBytes && text.All(char.IsAsciiHexDigitLower);

    /// <summary>Encrypts a file so that it opens only under this name in this backup.</summary>
    public Stream Encrypt(Stream target, string backup, string name) =>
        new EncryptingStream(target, _mainKey, $"{backup}/{name}", SegmentCipher.NewHeader());

    public Stream Decrypt(Stream source, string backup, string name) => new DecryptingStream(source, _mainKey, $"{backup}/{name}");
}
