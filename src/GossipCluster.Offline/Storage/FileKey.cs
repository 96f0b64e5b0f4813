using System.Security.Cryptography;

namespace GossipCluster.Offline.Storage;

/// <summary>The key of an encrypted file.</summary>
/// <remarks>
/// SQLite must never try a wrong key: after a crash, it would discard the journal that repairs the file. So the first 16 bytes of a file
/// tell which key it has. The cipher keeps them for the salt of a password, which a random key does not need.
/// </remarks>
internal sealed class FileKey
{
    public const int Bytes = 32;

    private const int HeaderBytes = 16;

    private readonly byte[] _header;

    private FileKey(ReadOnlySpan<byte> key)
    {
        var check = HMACSHA256.HashData(key, "GossipCluster.Offline key check"u8);
        _header = [.. Magic, .. check.AsSpan(0, HeaderBytes - Magic.Length)];
        UriParameters = $"cipher=chacha20&legacy=0&key=raw:{Convert.ToHexString(key)}{Convert.ToHexString(_header)}";
    }

    /// <summary>Selects ChaCha20-Poly1305. This text is as secret as the key.</summary>
    public string UriParameters { get; }

    private static ReadOnlySpan<byte> Magic => "GCOF"u8;

    public static FileKey? From(ReadOnlyMemory<byte>? key) => key is { } given ? new FileKey(given.Span) : null;

    /// <summary>The key that a file has; null if it is missing or not encrypted. SQLite must not have the file open.</summary>
    /// <exception cref="CryptographicException">It has none of these keys.</exception>
    public static FileKey? OfFile(string path, FileKey? key, FileKey? previous = null)
    {
        var header = FileHeader.Of(path)[..HeaderBytes];
        if (!header.AsSpan().StartsWith(Magic)) return null;
        if (key is null) throw new CryptographicException($"{path} is encrypted. Set {nameof(OfflineOptions.EncryptionKey)} to its key.");
        if (header.SequenceEqual(key._header)) return key;
        if (previous is not null && header.SequenceEqual(previous._header)) return previous;

        throw new CryptographicException(
            $"{path} is encrypted with another key. To change it, give the old one as {nameof(OfflineOptions.PreviousEncryptionKey)}.");
    }
}
