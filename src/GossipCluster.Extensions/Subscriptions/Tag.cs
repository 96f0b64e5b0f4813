using System.Buffers.Binary;
using System.Buffers.Text;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json;

namespace GossipCluster.Extensions.Subscriptions;

/// <summary>Stands for a state of a document: the first half of the SHA-256 of its text.</summary>
internal readonly record struct Tag(UInt128 Bits)
{
    public const int TextLength = 22;

    private const int ByteCount = 16;

    /// <summary>There is no document of the subscription's class.</summary>
    public static Tag Absent => default;

    /// <summary>The handler may have seen any state. No document has this tag, so it always differs.</summary>
    public static Tag Open => new(1);

    public bool IsAbsent => this == Absent;

    public static Tag Of(JsonElement document) =>
        new(BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(JsonMarshal.GetRawUtf8Value(document))));

    public static Tag Parse(ReadOnlySpan<char> text) => new(BinaryPrimitives.ReadUInt128BigEndian(Base64Url.DecodeFromChars(text)));

    public override string ToString()
    {
        Span<byte> bytes = stackalloc byte[ByteCount];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, Bits);
        return Base64Url.EncodeToString(bytes);
    }
}
