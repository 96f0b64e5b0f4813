using System.Globalization;
using System.Text;
using System.Text.Json;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;

namespace GossipCluster.Node.Http.Data;

/// <summary>The members of one operation of a batch, as the client wrote them.</summary>
internal struct BatchOperation
{
    public string Type { get; private set; }

    public string Bucket { get; private set; }

    public string Key { get; private set; }

    /// <summary>Where the member <c>op</c> is in the JSON.</summary>
    public Range? Op { get; private set; }

    public bool Read { get; private set; }

    public bool Delete { get; private set; }

    /// <summary>True if <see cref="Op"/> builds the whole value, in place of the old one.</summary>
    public bool Replace { get; private set; }

    /// <summary>True for <c>"if_none_match":"*"</c>: the write fails if the key exists.</summary>
    public bool OnlyCreates { get; private set; }

    /// <summary>The ETag that the key of a delete must have, without its quotes.</summary>
    public string? IfMatch { get; private set; }

    /// <summary>True if a replacement need not obey unique indexes.</summary>
    public bool AllowsDuplicates { get; private set; }

    /// <summary>The identity that a replaced document had in its backup.</summary>
    public uint? Identity { get; private set; }

    public string? Context { get; private set; }

    public string? IdempotencyKey { get; private set; }

    public int? Ttl { get; private set; }

    public DateTimeOffset? Expires { get; private set; }

    /// <summary>Reads the next value. Returns null if it is no operation, and may then stop inside it.</summary>
    /// <exception cref="JsonException">The bytes are not JSON.</exception>
    public static BatchOperation? Parse(ref Utf8JsonReader reader)
    {
        var given = default(BatchOperation);
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject) return null;
        try
        {
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                if (!given.TryReadMember(ref reader)) return null;
            }
        }
        catch (Exception wrongType) when (wrongType is InvalidOperationException or FormatException)
        {
            return null;
        }

        var actions = (given.Read ? 1 : 0) + (given.Delete ? 1 : 0) + (given.Op is null ? 0 : 1);
        return actions == 1 && given is { Type: not null, Bucket: not null, Key: not null } ? given : null;
    }

    /// <summary>Moves from the first token of a value to its last one, and returns where the value is.</summary>
    public static Range Skip(ref Utf8JsonReader reader)
    {
        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        return start..(int)reader.BytesConsumed;
    }

    public readonly Operation.Replace ReplacementBy(Operation content)
    {
        if (Identity is not null && content is EditDocument put) content = put with { Identity = Identity };
        return new(content) { ExpiresAt = Expires, AllowsDuplicates = AllowsDuplicates };
    }

    private static uint IdentityOf(string? digits) => digits is { Length: 2 * sizeof(uint) }
        ? uint.Parse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)
        : throw new FormatException();

    private bool TryReadMember(ref Utf8JsonReader reader)
    {
        var name = reader.ValueIsEscaped ? Encoding.UTF8.GetBytes(reader.GetString()!) : reader.ValueSpan;
        var isNull = reader.Read() && reader.TokenType == JsonTokenType.Null;
        if (name.SequenceEqual("type"u8) && !isNull) Type = reader.GetString()!;
        else if (name.SequenceEqual("bucket"u8) && !isNull) Bucket = reader.GetString()!;
        else if (name.SequenceEqual("key"u8) && !isNull) Key = reader.GetString()!;
        else if (name.SequenceEqual("op"u8)) Op = isNull ? null : Skip(ref reader);
        else if (name.SequenceEqual("read"u8)) Read = reader.GetBoolean();
        else if (name.SequenceEqual("delete"u8)) Delete = reader.GetBoolean();
        else if (name.SequenceEqual("replace"u8)) Replace = reader.GetBoolean();
        else if (name.SequenceEqual("if_none_match"u8) && reader.ValueTextEquals("*"u8)) OnlyCreates = true;
        else if (name.SequenceEqual("if_match"u8) && !isNull) IfMatch = reader.GetString();
        else if (name.SequenceEqual("allow_duplicates"u8)) AllowsDuplicates = reader.GetBoolean();
        else if (name.SequenceEqual("identity"u8)) Identity = IdentityOf(reader.GetString());
        else if (name.SequenceEqual("context"u8)) Context = reader.GetString();
        else if (name.SequenceEqual("idempotency_key"u8)) IdempotencyKey = reader.GetString();
        else if (name.SequenceEqual("ttl"u8)) Ttl = isNull ? null : reader.GetInt32();
        else if (name.SequenceEqual("expires"u8)) Expires = isNull ? null : reader.GetDateTimeOffset();
        else return false;
        return true;
    }
}
