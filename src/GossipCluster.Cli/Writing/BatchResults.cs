using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Cli.Writing;

/// <summary>Runs a batch, and reads its results as they arrive. Values can be large, so only one at a time is in memory.</summary>
internal static class BatchResults
{
    /// <summary>The title of the result for a key that cannot be read whole.</summary>
    public const string TooLarge = "value-too-large";

    /// <exception cref="GossipClusterException">An operation has failed. A key that is missing or too large is no failure.</exception>
    public static async IAsyncEnumerable<JsonElement> OfAsync(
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
