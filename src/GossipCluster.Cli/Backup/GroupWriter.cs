using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>The short way of a restore: replaces the small keys of a group in one request, without a task for each key.</summary>
/// <remarks>It tries once. <see cref="KeyWriter"/> takes what is left, repeats it, and explains a refusal.</remarks>
internal static class GroupWriter
{
    // A replacement decides, so a majority of the primaries has it on disk whatever w says. With the default, a cluster of one node
    // would look for a second copy of each key.
    private const string Path = "/batch?include_context=false&timeout=25000&w=1&dw=1";

    private const int ValueBytesMax = 2 << 10;

    private static readonly JsonWriterOptions Options = new() { Encoder = JoinedOperation.Relaxed.Encoder, SkipValidation = true };

    /// <summary>Returns the keys that are not known to be written.</summary>
    public static async Task<List<KeyContent>> TryReplaceAsync(GossipClusterClient cluster, List<KeyContent> keys, CancellationToken cancel)
    {
        var sent = new List<KeyContent>(keys.Count);
        var left = new List<KeyContent>();
        var body = BodyOf(keys, sent, left);
        if (sent.Count == 0) return left;

        try
        {
            var results = (await cluster.JsonAsync(HttpMethod.Post, Path, body, cancel)).GetProperty("results").EnumerateArray();
            foreach (var key in sent)
            {
                var isWritten = results.MoveNext() && results.Current.GetProperty("status"u8).GetInt32() < 400;
                if (!isWritten) left.Add(key);
            }

            return left;
        }
        catch (GossipClusterException)
        {
            return keys;
        }
    }

    private static string BodyOf(List<KeyContent> keys, List<KeyContent> sent, List<KeyContent> left)
    {
        var body = new ArrayBufferWriter<byte>(64 << 10);
        using var json = new Utf8JsonWriter(body, Options);
        json.WriteStartObject();
        json.WriteStartArray("operations"u8);
        foreach (var key in keys)
        {
            if (IsSmallDecision(key) && Rebuild.OperationsOf(key) is [var only])
            {
                Write(json, key, only);
                sent.Add(key);
            }
            else
            {
                left.Add(key);
            }
        }

        json.WriteEndArray();
        json.WriteEndObject();
        json.Flush();
        return Encoding.UTF8.GetString(body.WrittenSpan);
    }

    /// <summary>A limit does not decide, so it needs the default quorum.</summary>
    private static bool IsSmallDecision(KeyContent key) =>
        key is { Datatype: not "limit", Parts: null, Registers: null } && JsonMarshal.GetRawUtf8Value(key.Value).Length <= ValueBytesMax;

    private static void Write(Utf8JsonWriter json, KeyContent key, JsonNode operation)
    {
        json.WriteStartObject();
        json.WriteString("type"u8, key.Type);
        json.WriteString("bucket"u8, key.Bucket);
        json.WriteString("key"u8, key.Key);
        json.WritePropertyName("op"u8);
        operation.WriteTo(json, JoinedOperation.Relaxed);
        json.WriteBoolean("replace"u8, true);
        if (key.Identity is not null) json.WriteString("identity"u8, key.Identity);
        if (BatchEntry.IsNever(key.Expires)) json.WriteNumber("ttl"u8, 0);
        else if (key.Expires is { } end) json.WriteString("expires"u8, end);
        json.WriteEndObject();
    }
}
