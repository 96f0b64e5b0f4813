using System.Text;
using System.Text.Json;

namespace GossipCluster.Json.Edits;

/// <summary>The input of an <see cref="EditReader{TJson}"/>. A node reads an edit with the parser that counts its limits.</summary>
internal interface IJsonTokens
{
    JsonTokenType Token { get; }

    /// <summary>Moves to the next token. Returns false if the reading has ended.</summary>
    bool Next();

    /// <summary>Moves to the value of the next member. Returns false if the object or the reading has ended.</summary>
    bool NextMember(out ReadOnlySpan<byte> name);

    /// <summary>Returns false unless the token is a number that <see cref="ExactNumber.TryReadAmount"/> accepts.</summary>
    bool TryAmount(out decimal value);
}

/// <summary>The tokens of a JSON text, starting at the first one.</summary>
internal ref struct JsonTokens : IJsonTokens
{
    public Utf8JsonReader Reader;

    public JsonTokens(ReadOnlySpan<byte> json, int depthMax)
    {
        Reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = depthMax });
        Reader.Read();
    }

    public readonly JsonTokenType Token => Reader.TokenType;

    public bool Next() => Reader.Read();

    public bool NextMember(out ReadOnlySpan<byte> name)
    {
        name = default;
        if (!Next() || Token == JsonTokenType.EndObject) return false;

        name = Reader.ValueIsEscaped ? Encoding.UTF8.GetBytes(Reader.GetString()!) : Reader.ValueSpan;
        return Next();
    }

    public readonly bool TryAmount(out decimal value)
    {
        value = 0;
        return Token == JsonTokenType.Number && ExactNumber.TryReadAmount(Reader.ValueSpan, out value);
    }
}
