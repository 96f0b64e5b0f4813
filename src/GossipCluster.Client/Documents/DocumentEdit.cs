using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>Reads a document, lets the application change its object, and writes the difference. After a conflict it starts over.</summary>
internal sealed class DocumentEdit<T>(IGossipCluster client, DataKey key, DocumentJson json, Func<T, T> edit, EditOptions options)
    where T : class
{
    private const int PauseMillisecondsMax = 100;

    /// <summary>What a missing document starts as; null if it stays missing.</summary>
    public T? Initial { get; init; }

    private bool HasOwnCondition => options.Write.IfAbsent || options.Write.IfMatch is not null;

    public async Task<Datum<T>> RunAsync(CancellationToken cancel)
    {
        var reading = options.Mode == EditMode.IfUnchanged ? options.Read with { Decides = true } : options.Read;
        for (var attempt = 1; ; attempt++)
        {
            var read = await client.ReadJsonAsync(key, reading, cancel);
            if (!read.Exists && Initial is null) return new Datum<T>(Exists: false, Value: null, read.Context) { ETag = read.ETag };

            var (edited, difference) = ObjectEdit.Run(read.Exists ? read.Value : null, Initial, edit, json, $"{key.Bucket}/{key.Key}");
            try
            {
                return await WriteAsync(read, edited, difference, cancel);
            }
            catch (GossipClusterException failed) when (IsConflict(failed) && attempt < options.AttemptsMax)
            {
                // A plain read could return the same outdated value again.
                if (failed.IsConditionFailed) reading = reading with { Decides = true };
                await Task.Delay(Random.Shared.Next(Math.Min(attempt * attempt, PauseMillisecondsMax)), cancel);
            }
            catch (GossipClusterException failed) when (failed.Title == Problem.Unavailable && GuardedPartOf(difference) is { } part)
            {
                throw failed.Saying(
                    $"{failed.Sentence} The edit replaces {part}, so it needs a majority to rule out a concurrent change. "
                    + "To write without that check, use EditMode.LaterWins.");
            }
        }
    }

    /// <summary>What makes an edit conditional although the application has not asked for that; null if nothing does.</summary>
    private string? GuardedPartOf(DocumentDifference difference)
    {
        if (options.Mode != EditMode.Merge || HasOwnCondition) return null;
        if (difference.ReplacesMissing) return "a member that is not stored yet";
        return difference.Replaced.Select(replaced => $"'{replaced.Key}'").FirstOrDefault();
    }

    /// <summary>An attempt that may have taken effect must not be followed by another, which would count too.</summary>
    private bool IsConflict(GossipClusterException failed) => !failed.MayHaveBeenApplied && !HasOwnCondition
        && (failed.IsConditionFailed || failed.Title is Problem.NotFound or Problem.DocumentMismatch);

    private async Task<Datum<T>> WriteAsync(Datum<JsonElement> read, T edited, DocumentDifference difference, CancellationToken cancel)
    {
        if (difference.Steps.IsEmpty && !HasOwnCondition)
        {
            var exists = options.Write.TimeToLive is not { } time || await client.TouchAsync(key, time, cancel);
            return new Datum<T>(exists, exists ? edited : null, read.Context) { ETag = read.ETag };
        }

        // This changes nothing in an existing document, but the node checks the condition.
        if (difference.Steps.IsEmpty) difference.Steps.Default(string.Empty, json.Write(edited));

        var writing = options.Write;
        var merges = options.Mode == EditMode.Merge;
        if (options.Mode == EditMode.IfUnchanged || (merges && difference.ReplacesMissing))
        {
            if (writing.IfMatch is null or "*") writing = writing with { IfMatch = read.ETag ?? string.Empty };
        }
        else if (merges)
        {
            // A condition on the whole document would fail again and again beside a busy counter.
            foreach (var (pointer, stored) in difference.Replaced) difference.Steps.Expect(pointer, stored);
        }

        var written = await client.WriteJsonAsync(key, DocumentOperation.Edit(difference.Steps), writing, cancel);
        var value = written.Value.ValueKind == JsonValueKind.Object ? Parse(written.Value) : edited;
        return new Datum<T>(Exists: true, value, written.Context) { ETag = written.ETag };
    }

    private T Parse(JsonElement document) => json.Read<T>(document, $"{key.Bucket}/{key.Key}");
}
