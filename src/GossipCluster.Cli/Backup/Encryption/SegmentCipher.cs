using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace GossipCluster.Cli.Backup.Encryption;

/// <summary>Encrypts or decrypts the segments of one file in order, in Tink's streaming format AES256_GCM_HKDF_4KB.</summary>
/// <remarks>
/// <code>
///   file    := header segment...              the header counts towards the size of the first segment
///   header  := 40, salt (32), prefix (7)
///   key     := HKDF-SHA256(main key, salt, associated data)
///   segment := AES-GCM with the nonce: prefix, number of the segment (4, big-endian), 1 if it is the last and otherwise 0
/// </code>
/// So no segment can be changed, moved or left out, and a file opens only with its own associated data.
/// </remarks>
internal sealed class SegmentCipher : IDisposable
{
    public const string Format = "AES256_GCM_HKDF_4KB";
    public const int HeaderBytes = 40;
    public const int SegmentBytes = 4096;
    public const int TagBytes = 16;

    private const int KeyBytes = 32;
    private const int PrefixBytes = 7;

    private readonly AesGcm _aes;
    private readonly byte[] _nonce = new byte[12];
    private uint _number;

    /// <exception cref="InvalidDataException">The header is damaged.</exception>
    public SegmentCipher(byte[] mainKey, string associatedData, byte[] header)
    {
        if (header.Length != HeaderBytes || header[0] != HeaderBytes) throw new InvalidDataException("The header is damaged.");

        var salt = header[1..^PrefixBytes];
        var key = HKDF.DeriveKey(HashAlgorithmName.SHA256, mainKey, KeyBytes, salt, Encoding.UTF8.GetBytes(associatedData));
        _aes = new AesGcm(key, TagBytes);
        header.AsSpan(^PrefixBytes..).CopyTo(_nonce);
    }

    /// <summary>The size of the next segment with its tag, unless it is the last.</summary>
    public int NextBytes => _number == 0 ? SegmentBytes - HeaderBytes : SegmentBytes;

    public static byte[] NewHeader() => [HeaderBytes, .. RandomNumberGenerator.GetBytes(HeaderBytes - 1)];

    /// <summary>Encrypts in place. The segment ends with room for the tag.</summary>
    public void Encrypt(Span<byte> segment, bool isLast)
    {
        Advance(isLast);
        _aes.Encrypt(_nonce, segment[..^TagBytes], segment[..^TagBytes], segment[^TagBytes..]);
    }

    /// <summary>Decrypts in place.</summary>
    /// <exception cref="InvalidDataException">The segment is not the one that was encrypted at this place.</exception>
    public void Decrypt(Span<byte> segment, bool isLast)
    {
        if (segment.Length < TagBytes) throw new InvalidDataException("The file is cut off.");
        Advance(isLast);
        try
        {
            _aes.Decrypt(_nonce, segment[..^TagBytes], segment[^TagBytes..], segment[..^TagBytes]);
        }
        catch (AuthenticationTagMismatchException wrong)
        {
            throw new InvalidDataException("The file was changed.", wrong);
        }
    }

    public void Dispose() => _aes.Dispose();

    private void Advance(bool isLast)
    {
        BinaryPrimitives.WriteUInt32BigEndian(_nonce.AsSpan(PrefixBytes), _number);
        _nonce[^1] = isLast ? (byte)1 : (byte)0;
        _number = checked(_number + 1);
    }
}
