using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

public sealed partial class GossipClusterClient
{
    /// <inheritdoc/>
    public RegisterType Registers => new(this, "registers");
}

public partial class Operation
{
    /// <summary>Sets the text of a register.</summary>
    public static Operation Assign(string text) => new(new JsonObject { ["assign"] = text });

    /// <summary>Sets a register to any bytes.</summary>
    public static Operation AssignBytes(ReadOnlySpan<byte> bytes) => new(new JsonObject { ["base64"] = Convert.ToBase64String(bytes) });
}

/// <summary>Registers of one bucket type: of concurrent writes, the one with the latest timestamp wins.</summary>
public partial class RegisterType(IGossipCluster client, string bucketType) : BucketType<string>(client, bucketType, Parse, string.Empty)
{
    /// <summary>Assigns the text.</summary>
    public Task<Written<string>> AssignAsync(string bucket, string? key, string text, WriteOptions? options = null, CancellationToken cancel = default) =>
        WriteAsync(bucket, key, Operation.Assign(text), options, cancel);

    /// <summary>Assigns the text if the register holds the expected one; null expects that the key does not exist.</summary>
    /// <returns>False if the register holds something else. Nothing was changed then.</returns>
    /// <exception cref="GossipClusterException">There is no majority, or the result is unknown.</exception>
    public Task<bool> CompareAndSetAsync(string bucket, string key, string? expected, string text, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(text);
        var reading = new ReadOptions { Decides = true };
        return ReplaceAsync(bucket, key, current => IsExpected(current) ? text : null, reading, WriteOptions.None, cancel);

        // Different bytes that are not UTF-8 can be read as the same text.
        bool IsExpected(byte[]? current) =>
            expected is null ? current is null : current is not null && current.SequenceEqual(Encoding.UTF8.GetBytes(expected));
    }

    /// <summary>Assigns any bytes, up to 4 MiB.</summary>
    public Task<Written<string>> AssignBytesAsync(string bucket, string? key, ReadOnlyMemory<byte> bytes, WriteOptions? options = null, CancellationToken cancel = default) =>
        WriteAsync(bucket, key, Operation.AssignBytes(bytes.Span), options, cancel);

    /// <summary>Reads the value as bytes. A text is returned in UTF-8.</summary>
    public Task<Datum<byte[]>> ReadBytesAsync(string bucket, string key, ReadOptions? options = null, CancellationToken cancel = default) =>
        ReadAsAsync(bucket, key, BytesOf, [], options, cancel);

    /// <summary>Returns the bytes of a register from its JSON form, as in a watch or a batch.</summary>
    public static byte[] BytesOf(JsonElement json) =>
        json.ValueKind == JsonValueKind.Object ? json.GetProperty("base64").GetBytesFromBase64() : Encoding.UTF8.GetBytes(Parse(json));

    /// <summary>Reads and assigns until no other write comes in between. Returns false as soon as the function returns null.</summary>
    internal async Task<bool> ReplaceAsync(
        string bucket, string key, Func<byte[]?, string?> next, ReadOptions reading, WriteOptions options, CancellationToken cancel)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        while (true)
        {
            var read = await ReadBytesAsync(bucket, key, reading, cancel);
            if (next(read.Exists ? read.Value : null) is not { } text) return false;
            if (string.IsNullOrEmpty(read.ETag))
                throw new GossipClusterException(Failure.Refused, "The answer has no ETag. A proxy or decorator must pass it on.");
            try
            {
                await AssignAsync(bucket, key, text, options with { IfMatch = read.ETag }, cancel);
                return true;
            }
            catch (GossipClusterException refused) when (refused.IsConditionFailed)
            {
                // Another client was faster.
            }
        }
    }

    internal static string Parse(JsonElement json) => json.ValueKind == JsonValueKind.Object ? Encoding.UTF8.GetString(BytesOf(json)) : json.GetString() ?? string.Empty;
}
