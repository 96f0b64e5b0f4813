using System.Buffers.Binary;
using GossipCluster.Json;

namespace GossipCluster.Documents.Data;

/// <summary>Names elements by their content, so that a request still fits after others have changed the array.</summary>
/// <param name="Json">The value of the element, or some of its members. If it is empty, every element matches.</param>
/// <param name="Number">Which of the matching elements, from 1. With 0, a remove takes all, and other steps take the first.</param>
public readonly record struct ElementSelector(ReadOnlyMemory<byte> Json, int Number = 0)
{
    // No name begins with this byte, because names are UTF-8.
    private const byte TokenMark = 0xFF;
    private const int HeadBytes = 1 + sizeof(int);

    /// <summary>True if its JSON and its number are well-formed.</summary>
    public bool IsValid => Number >= 0 && (Json.IsEmpty || JsonText.IsValid(Json.Span));

    /// <summary>The selector in a token of a path; null if the token is a name or an index.</summary>
    public static ElementSelector? Of(ReadOnlyMemory<byte> token) => token is { Length: >= HeadBytes, Span: [TokenMark, ..] }
        ? new ElementSelector(token[HeadBytes..], BinaryPrimitives.ReadInt32BigEndian(token.Span[1..]))
        : null;

    /// <summary>The form in which it stands between the names of a path. It sorts behind all names.</summary>
    public ReadOnlyMemory<byte> ToToken()
    {
        var token = new byte[HeadBytes + Json.Length];
        token[0] = TokenMark;
        BinaryPrimitives.WriteInt32BigEndian(token.AsSpan(1), Number);
        Json.CopyTo(token.AsMemory(HeadBytes));
        return token;
    }
}
