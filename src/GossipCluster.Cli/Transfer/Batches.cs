using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text.Json;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Client;

namespace GossipCluster.Cli.Transfer;

/// <summary>Sends reads or deletes to <c>/batch</c>. Values can be large, so only one result at a time is in memory.</summary>
internal static class Batches
{
    /// <summary>The most keys in one request.</summary>
    public const int KeysMax = 500;

    private const string TooLarge = "value-too-large";

    /// <summary>Reads keys of one bucket type. Returns the results in their order.</summary>
    /// <exception cref="GossipClusterException">A key could not be read.</exception>
    public static async IAsyncEnumerable<KeyRead> ReadAsync(
        GossipClusterClient node, StoredType type, IReadOnlyList<(string Bucket, string Key)> names, string query,
        [EnumeratorCancellation] CancellationToken cancel)
    {
        var reads = names.Select(name => new { type = type.Name, bucket = name.Bucket, key = name.Key, read = true });
        var index = 0;
        await foreach (var result in SendAsync(node, $"view=full&{query}", [.. reads], cancel))
        {
            var (bucket, key) = names[index++];
            var found = result.TryGetProperty("value", out _) ? KeyOf(type, bucket, key, result) : null;
            yield return new KeyRead(bucket, key, found, result.TextOf("context"), IsTooLarge: result.TextOf("title") == TooLarge);
        }
    }

    /// <summary>Deletes what was read, and all of a key that was too large to read. Missing keys are no error.</summary>
    /// <exception cref="GossipClusterException">A key could not be deleted.</exception>
    public static async Task DeleteAsync(
        GossipClusterClient node, StoredType type, string bucket, IEnumerable<KeyRead> reads, CancellationToken cancel)
    {
        var deletes = reads.Select(object (read) => read.IsTooLarge
            ? new { type = type.Name, bucket, key = read.Name, delete = true }
            : new { type = type.Name, bucket, key = read.Name, delete = true, context = read.Context });
        await SendAsync(node, "include_context=false", [.. deletes], cancel).CountAsync(cancel);
    }

    /// <summary>A key from the members of a read with <c>view=full</c>.</summary>
    public static FileKey KeyOf(StoredType type, string bucket, string key, JsonElement result)
    {
        if (!result.TryGetProperty("type", out var datatype))
            throw new CommandException("This node is too old for this command. Upgrade it.");
        return new FileKey(type.Name, bucket, key, Text("redis_type") ?? datatype.GetString(), result.GetProperty("value"))
        {
            Expires = type.Ttl is null && Text("expires") is null ? null : FileKey.ExpiryOf(Text("expires")),
            Initial = result.TryGetProperty("initial", out var initial) ? initial.GetInt64() : null,
            Registers = Text("registers"),
            HashFunction = Text("hash_function"),
        };

        string? Text(string name) => result.TryGetProperty(name, out var text) ? text.GetString() : null;
    }

    private static async IAsyncEnumerable<JsonElement> SendAsync(
        GossipClusterClient node, string query, object[] operations, [EnumeratorCancellation] CancellationToken cancel)
    {
        if (operations.Length == 0) yield break;
        var body = JsonSerializer.Serialize(new { operations });
        using var response =
            await node.SendAsync(HttpMethod.Post, $"/batch?{query}", body, HttpCompletionOption.ResponseHeadersRead, cancel);
        var answer = PipeReader.Create(await response.Content.ReadAsStreamAsync(cancel), new(bufferSize: 64 << 10));
        var (state, timeout) = (default(JsonReaderState), node.Options.RequestTimeout);
        try
        {
            var buffer = await ReadMoreAsync(answer, 0, timeout, cancel);
            for (var left = operations.Length; left > 0;)
            {
                if (TakeResult(ref buffer, ref state) is not { } result)
                {
                    var length = buffer.Length;
                    answer.AdvanceTo(buffer.Start, buffer.End);
                    buffer = await ReadMoreAsync(answer, length, timeout, cancel);
                    continue;
                }

                left--;
                var status = result.GetProperty("status").GetInt32();
                yield return status < 400 || result.TextOf("title") is "not-found" or TooLarge ? result
                    : throw new GossipClusterException(status < 500 ? Failure.Refused : Failure.Unavailable, result.TextOf("error"));
            }
        }
        finally
        {
            await answer.CompleteAsync();
        }
    }

    /// <summary>Doubles the buffer, so that a large result is not scanned again for every packet.</summary>
    private static async Task<ReadOnlySequence<byte>> ReadMoreAsync(
        PipeReader answer, long length, TimeSpan timeout, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(timeout);
        try
        {
            var read = await answer.ReadAtLeastAsync(int.CreateSaturating((2 * length) + 1), deadline.Token);
            return read.Buffer.Length > length ? read.Buffer : throw new EndOfStreamException();
        }
        catch (Exception lost) when (lost is IOException or HttpRequestException or OperationCanceledException
            && !cancel.IsCancellationRequested)
        {
            throw new GossipClusterException(Failure.Unavailable, "The node stopped in the middle of an answer.", lost);
        }
    }

    /// <summary>Takes the next object of <c>{"results":[…]}</c> from the buffer; null if it is not complete yet.</summary>
    private static JsonElement? TakeResult(ref ReadOnlySequence<byte> buffer, ref JsonReaderState state)
    {
        var reader = new Utf8JsonReader(buffer, isFinalBlock: false, state);
        while (reader.Read())
        {
            if (reader.TokenType != JsonTokenType.StartObject || reader.CurrentDepth == 0) continue;
            if (!JsonElement.TryParseValue(ref reader, out var result)) break;
            buffer = buffer.Slice(reader.Position);
            state = reader.CurrentState;
            return result;
        }

        return null;
    }
}
