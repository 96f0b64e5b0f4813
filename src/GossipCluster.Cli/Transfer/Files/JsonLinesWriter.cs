using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>Writes a key as a line of JSON.</summary>
internal static class JsonLinesWriter
{
    /// <summary>Ends an export to standard output that has failed. It is not JSON, so no program takes the output for whole.</summary>
    public const string Incomplete = "INCOMPLETE EXPORT";

    private static readonly JsonWriterOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string LineOf(FileKey key)
    {
        var line = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(line, Readable))
        {
            json.WriteStartObject();
            json.WriteString("type", key.Type);
            json.WriteString("bucket", key.Bucket);
            json.WriteString("key", key.Key);
            json.WriteString("datatype", key.Datatype);
            json.WritePropertyName("value");
            var value = key.Datatype == "string" ? SparseJson.Shorten(key.Value) : key.Value;
            value.WriteTo(json);
            if (key.Initial is { } initial) json.WriteNumber("initial", initial);
            if (key.Registers is { } registers) json.WriteString("registers", registers);
            if (key.HashFunction is { } function) json.WriteString("hash_function", function);
            if (key.Expires is not null) json.WriteString("expires", key.ExpiresText);
            foreach (var name in SchemaMembers.Names)
            {
                if (SchemaMembers.JsonOf(key, name) is not { } member) continue;
                json.WritePropertyName(name);
                json.WriteRawValue(member);
            }

            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(line.WrittenSpan);
    }
}
