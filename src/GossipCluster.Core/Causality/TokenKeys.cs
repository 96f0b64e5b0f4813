using System.Collections.Immutable;
using System.Security.Cryptography;

namespace GossipCluster.Core.Causality;

/// <summary>The keys with which a cluster signs the texts that clients keep for it: context tokens and positions in change feeds.</summary>
/// <remarks>The signature is an HMAC-SHA256, cut to 64 bits. While a secret is replaced there are several keys: the first one signs, and all are accepted.</remarks>
public sealed class TokenKeys
{
    /// <summary>The length of a signature in bytes.</summary>
    public const int CheckBytes = 8;

    // Preparing a key costs several times as much as a signature.
    [ThreadStatic]
    private static (byte[]? Key, IncrementalHash? Hash) _last;

    private readonly ImmutableArray<byte[]> _keys;

    /// <summary>Creates the keys.</summary>
    /// <param name="keys">At least one, each of at least 16 bytes. Anybody who knows one can sign.</param>
    public TokenKeys(params ImmutableArray<byte[]> keys)
    {
        ArgumentOutOfRangeException.ThrowIfZero(keys.Length, nameof(keys));
        foreach (var key in keys) ArgumentOutOfRangeException.ThrowIfLessThan(key.Length, 16, nameof(keys));
        _keys = keys;
    }

    /// <summary>Identifies the first key without revealing it.</summary>
    public string Fingerprint => Convert.ToHexStringLower(HMACSHA256.HashData(_keys[0], "fingerprint"u8).AsSpan(0, CheckBytes));

    /// <summary>Writes the signature of the content.</summary>
    internal void Sign(ReadOnlySpan<byte> content, Span<byte> check) => Sign(_keys[0], content, check);

    /// <summary>True if one of the keys made this signature of the content.</summary>
    internal bool Verify(ReadOnlySpan<byte> content, ReadOnlySpan<byte> check)
    {
        Span<byte> expected = stackalloc byte[CheckBytes];
        foreach (var key in _keys)
        {
            Sign(key, content, expected);
            if (CryptographicOperations.FixedTimeEquals(expected, check)) return true;
        }

        return false;
    }

    private static void Sign(byte[] key, ReadOnlySpan<byte> content, Span<byte> check)
    {
        Span<byte> mac = stackalloc byte[HMACSHA256.HashSizeInBytes];
        if (_last.Key != key)
        {
            _last.Hash?.Dispose();
            _last = (key, IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key));
        }

        _last.Hash!.AppendData(content);
        _last.Hash.GetHashAndReset(mac);
        mac[..CheckBytes].CopyTo(check);
    }
}
