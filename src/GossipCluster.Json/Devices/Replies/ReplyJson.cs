using System.Globalization;
using System.Text.Json;

namespace GossipCluster.Json.Devices.Replies;

/// <summary>Reads replies. It ignores unknown members, because a device can be years older than its cluster.</summary>
internal static class ReplyJson
{
    /// <exception cref="InvalidDataException">The text is no reply of the protocol.</exception>
    public static SyncReply Read(ReadOnlyMemory<byte> text)
    {
        try
        {
            using var json = JsonDocument.Parse(text, new JsonDocumentOptions { MaxDepth = 128 });
            return ReplyOf(json.RootElement);
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException or FormatException or OverflowException)
        {
            throw new InvalidDataException($"The answer is no sync reply. It may come from a login page or proxy. {wrong.Message}", wrong);
        }
    }

    /// <summary>Reads only the outcomes from the beginning of a reply; null if it has none.</summary>
    public static Outcomes? FindOutcomes(ReadOnlySpan<byte> head)
    {
        var json = new Utf8JsonReader(head, isFinalBlock: false, state: default);
        while (json.Read())
        {
            if (json is { CurrentDepth: 1, TokenType: JsonTokenType.PropertyName } && json.ValueTextEquals("outcomes"u8))
                return OutcomesOf(JsonElement.ParseValue(ref json));
        }

        return null;
    }

    public static Migration[] MigrationsIn(JsonElement reply) =>
        List(reply, "migrations", one => new Migration(Text(one, "member"), Number(one, "to"), Text(one, "prefix")));

    private static SyncReply ReplyOf(JsonElement reply)
    {
        var version = Member(reply, "version").GetInt32();
        if (version is < 1 or > Requests.SyncRequest.VersionMax) throw new FormatException("It has another version.");

        var outcomes = reply.TryGetProperty("outcomes", out var mark) ? OutcomesOf(mark) : null;
        var ranges = List(reply, "ranges", AnswerOf);
        return new SyncReply(HashOf(Member(reply, "mark")), Number(reply, "revision"), Number(reply, "epoch"), outcomes, ranges)
        {
            Version = version,
            Era = OptionalHash(reply, "era") ?? 0,
            Origin = OptionalHash(reply, "origin") ?? 0,
            TakesReports = Flag(reply, "reports"),
            Migrations = reply.TryGetProperty("migrations", out _) ? MigrationsIn(reply) : null,
            Resolved = List(reply, "resolved", HashOf),
        };
    }

    private static Outcomes OutcomesOf(JsonElement mark) =>
        new(Number(mark, "forgotten"), List(mark, "runs", RunOf)) { Recent = List(mark, "recent", HashOf) };

    private static RunOutcome RunOf(JsonElement run) =>
        new(HashOf(Member(run, "run")), Number(run, "start"), Number(run, "last"), Number(run, "uncertain"), List(run, "refused", SpanOf))
        {
            Head = OptionalHash(run, "head") ?? 0,
        };

    private static RefusedSpan SpanOf(JsonElement span) =>
        new(Number(span, "first"), Number(span, "last"), new SyncError(Text(span, "error"), Text(span, "message")));

    private static RangeAnswer AnswerOf(JsonElement range)
    {
        var sums = List(range, "sums", HashOf);
        var documents = List(range, "documents", DocumentOf);
        return new RangeAnswer(Text(range, "prefix"), sums is [] ? null : sums, documents, List(range, "gone", HashOf))
        {
            Kept = List(range, "kept", position => position.GetInt32()),
        };
    }

    private static TaggedDocument DocumentOf(JsonElement document)
    {
        var json = Flag(document, "too_large") ? null : Member(document, "value").GetRawText();
        if (json is [not '{', ..]) throw new FormatException("A document is not an object.");
        return new TaggedDocument(Text(document, "key"), HashOf(Member(document, "tag")), json)
        {
            Identity = checked((uint?)OptionalHash(document, "identity")),
        };
    }

    private static bool Flag(JsonElement parent, string name) => parent.TryGetProperty(name, out var flag) && flag.GetBoolean();

    private static ulong? OptionalHash(JsonElement parent, string name) => parent.TryGetProperty(name, out var hash) ? HashOf(hash) : null;

    private static ulong HashOf(JsonElement hash) =>
        ulong.Parse(hash.GetString().AsSpan(), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    private static long Number(JsonElement parent, string name) => Member(parent, name).GetInt64();

    private static string Text(JsonElement parent, string name) => Member(parent, name).GetString()!;

    private static T[] List<T>(JsonElement parent, string name, Func<JsonElement, T> read) =>
        parent.TryGetProperty(name, out var list) ? [.. list.EnumerateArray().Select(read)] : [];

    private static JsonElement Member(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var member) && member.ValueKind != JsonValueKind.Null
            ? member
            : throw new FormatException($"It lacks '{name}'.");
}
