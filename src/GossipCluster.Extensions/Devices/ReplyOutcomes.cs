using System.Buffers;
using System.Text.Json;
using GossipCluster.Client.Devices;

namespace GossipCluster.Extensions.Devices;

/// <summary>The outcomes in the reply of a node. A device of version 1 reports no failures, so the endpoint finds them here.</summary>
internal sealed class ReplyOutcomes(JsonElement outcomes)
{
    // The outcomes come before the documents. They have at most 64 messages of 256 bytes, each of which may be escaped.
    private const int HeadBytes = 160 << 10;

    private static readonly SyncError Uncertain = new(OfflineFailure.Uncertain, "The cluster no longer knows whether it was applied.");

    /// <summary>Null if the reply has none.</summary>
    public static ReplyOutcomes? In(List<byte[]> reply)
    {
        var head = new ArrayBufferWriter<byte>();
        foreach (var part in reply.TakeWhile(_ => head.WrittenCount < HeadBytes)) head.Write(part);

        var json = new Utf8JsonReader(head.WrittenSpan, isFinalBlock: false, state: default);
        while (json.Read())
        {
            if (json is { CurrentDepth: 1, TokenType: JsonTokenType.PropertyName } && json.ValueTextEquals("outcomes"u8))
                return new ReplyOutcomes(JsonElement.ParseValue(ref json));
        }

        return null;
    }

    /// <summary>Null if the change is applied, or has no outcome yet.</summary>
    public SyncError? FailureOf(SentChange change)
    {
        var id = change.Run.ToString();
        var run = ListOf(outcomes, "runs").FirstOrDefault(one => one.GetProperty("run").ValueEquals(id));
        if (run.ValueKind == JsonValueKind.Undefined) return change.Start <= NumberOf(outcomes, "forgotten") ? Uncertain : null;

        foreach (var span in ListOf(run, "refused"))
        {
            if (NumberOf(span, "first") <= change.Number && change.Number <= NumberOf(span, "last"))
                return new SyncError(span.GetProperty("error").GetString()!, span.GetProperty("message").GetString()!);
        }

        return change.Number <= NumberOf(run, "uncertain") ? Uncertain : null;
    }

    private static long NumberOf(JsonElement owner, string name) => owner.GetProperty(name).GetInt64();

    private static IEnumerable<JsonElement> ListOf(JsonElement owner, string name) =>
        owner.TryGetProperty(name, out var list) ? list.EnumerateArray() : Enumerable.Empty<JsonElement>();
}
