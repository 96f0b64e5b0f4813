using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Causality;

/// <summary>The replicas that a token refers to. A clock has a meaning only within one group of replicas.</summary>
/// <param name="KeyHash">The hash of the key's flat bytes, which decides the partition.</param>
/// <param name="N">The n_val of the bucket type.</param>
public readonly record struct TokenPlace(ulong KeyHash, int N);

/// <summary>Encodes a causal context as opaque text: the clock that the reader of a key saw.</summary>
/// <remarks>
/// Bytes: version (1), check (8), n (1), hash of the key (8), set of dots. Version 3 ends with what the reader saw of counters
/// and scores, which this class does not interpret. The check is the signature of everything after it, see
/// <see cref="TokenKeys"/>. A token that is damaged, forged or made for another key is therefore refused before its content is
/// used. The text is base64url without padding, which is safe in JSON, in a header and in a URL.
/// <para>
/// The token contains the hash of the key, not the key. Two keys with the same hash can use each other's tokens. That is harmless: they are in the
/// same partition, and the clock is the clock of the partition, so it is correct for both. Because the hash is in the token, a token is complete by
/// itself: a client can ask where a write has arrived and needs to send nothing but the token.
/// </para>
/// </remarks>
public sealed class ContextToken
{
    /// <summary>The longest text that is accepted, in characters: room for a clock of about 400 replica ids.</summary>
    public const int TextLengthMax = 16_384;

    private const string NotOurs = "The context is damaged, or was made for another key or by another cluster. "
        + "Read this key again and use the context of that response.";

    private const byte Version = 2;
    private const byte VersionWithShares = 3;
    private const int CheckBytes = TokenKeys.CheckBytes;
    private const int PlaceBytes = 1 + sizeof(ulong);
    private const int HeadBytes = 1 + CheckBytes + PlaceBytes;

    [ThreadStatic]
    private static WireWriter? _writer;

    private readonly TokenKeys _keys;

    /// <summary>Makes and checks tokens with keys that all nodes of a cluster share.</summary>
    public ContextToken(TokenKeys keys) => _keys = keys ?? throw new ArgumentNullException(nameof(keys));

    /// <summary>Encodes the clock that was read together with a key.</summary>
    /// <param name="place">The hash of the key, and the n_val of its bucket type, 1 to 255.</param>
    /// <param name="clock">The clock that the client saw.</param>
    /// <param name="shares">What the client saw of counters and scores; empty if the key has none.</param>
    public string Encode(TokenPlace place, DotSet clock, ReadOnlySpan<byte> shares = default)
    {
        ArgumentNullException.ThrowIfNull(clock);
        var writer = _writer ??= new WireWriter();
        writer.Clear();
        writer.WriteByte(shares.IsEmpty ? Version : VersionWithShares);
        writer.WriteUInt64(0);
        writer.WriteByte(checked((byte)place.N));
        writer.WriteUInt64(place.KeyHash);
        clock.Write(writer);
        writer.WriteBytes(shares);
        var bytes = writer.ToArray();
        _keys.Sign(bytes.AsSpan(1 + CheckBytes), bytes.AsSpan(1, CheckBytes));
        return Base64Url.EncodeToString(bytes);
    }

    /// <summary>Decodes a token that may be damaged, forged or made for another key. Never throws.</summary>
    /// <param name="keyHash">The hash of the key that the request names.</param>
    /// <param name="text">The text that the client sent.</param>
    /// <param name="clock">The clock; empty on failure.</param>
    /// <param name="error">Why the token was refused, and what to do.</param>
    public bool TryDecode(ulong keyHash, ReadOnlySpan<char> text, out DotSet clock, [NotNullWhen(false)] out string? error) =>
        TryDecode(keyHash, text, out clock, out _, out error);

    /// <summary>The same, and returns the shares that were passed to <see cref="Encode"/>.</summary>
    public bool TryDecode(
        ulong keyHash, ReadOnlySpan<char> text, out DotSet clock, out ReadOnlySpan<byte> shares, [NotNullWhen(false)] out string? error)
    {
        if (!TryRead(text, out var place, out clock, out shares, out error)) return false;
        if (place.KeyHash == keyHash) return true;
        clock = DotSet.Empty;
        shares = default;
        error = NotOurs;
        return false;
    }

    /// <summary>Decodes a token when the caller does not know the key.</summary>
    /// <param name="text">The text that the client sent.</param>
    /// <param name="place">The replicas that the token refers to.</param>
    /// <param name="clock">The clock; empty on failure.</param>
    /// <param name="error">Why the token was refused, and what to do.</param>
    public bool TryDecode(ReadOnlySpan<char> text, out TokenPlace place, out DotSet clock, [NotNullWhen(false)] out string? error) =>
        TryRead(text, out place, out clock, out _, out error);

    private bool TryRead(
        ReadOnlySpan<char> text, out TokenPlace place, out DotSet clock, out ReadOnlySpan<byte> shares,
        [NotNullWhen(false)] out string? error)
    {
        (place, clock, error) = (default, DotSet.Empty, null);
        shares = default;
        if (text.Length > TextLengthMax)
        {
            error = $"The context has {text.Length} characters; at most {TextLengthMax} are allowed. Send it as it was received.";
            return false;
        }

        var bytes = new byte[Base64Url.GetMaxDecodedLength(text.Length)];
        if (text.ContainsAny(" \t\r\n=") || Base64Url.DecodeFromChars(text, bytes, out _, out var length) != OperationStatus.Done)
        {
            error = "The context is not base64url. Send it as it was received.";
            return false;
        }

        var token = bytes.AsSpan(0, length);
        if (token.Length <= HeadBytes || token[0] is not (Version or VersionWithShares))
        {
            error = "The context was not made by this version of the store. "
                + "Read the key again and use the context of that response.";
            return false;
        }

        if (!_keys.Verify(token[(1 + CheckBytes)..], token.Slice(1, CheckBytes)))
        {
            error = NotOurs;
            return false;
        }

        place = new TokenPlace(BinaryPrimitives.ReadUInt64LittleEndian(token[(2 + CheckBytes)..]), token[1 + CheckBytes]);
        var reader = new WireReader(token[HeadBytes..]);
        var dots = DotSet.Read(ref reader);

        // The version is not signed, so it must fit the content.
        if ((reader.Remaining > 0) != (token[0] == VersionWithShares)) reader.Fail("the end of the context");
        if (!reader.Failed)
        {
            clock = dots;
            shares = token[^reader.Remaining..];
            return true;
        }

        error = $"The context cannot be read. {reader.Error} Read the key again and use the context of that response.";
        return false;
    }
}
