using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Writes;

#pragma warning disable RS0026 // The callback decides between the overloads with optional parameters.

namespace GossipCluster.Offline;

/// <content>Edits, which write the difference that a callback has made.</content>
public sealed partial class OfflineBucket
{
    /// <summary>Reads a document, runs the callback, and writes what it has changed. Members that the class does not know stay.</summary>
    /// <remarks>
    /// The callback runs again if the local document changes meanwhile. A conflict that only the cluster finds refuses the change.
    /// <c>order.Views++</c> sets a number: to count, mark the member with <see cref="SumAttribute"/>.
    /// </remarks>
    /// <returns>The edited object; null if there is no such document.</returns>
    public Task<T?> EditAsync<T>(string key, Action<T> edit, EditMode mode = EditMode.Merge, CancellationToken cancel = default)
        where T : class => RunEditAsync(key, initial: null, ObjectEdit.InPlace(edit), mode, cancel);

    /// <summary>Edits an immutable object. The callback returns the new one, as in <c>order => order with { Note = "x" }</c>.</summary>
    /// <inheritdoc cref="EditAsync{T}(string, Action{T}, EditMode, CancellationToken)"/>
    public Task<T?> EditAsync<T>(string key, Func<T, T> edit, EditMode mode = EditMode.Merge, CancellationToken cancel = default)
        where T : class => RunEditAsync(key, initial: null, edit, mode, cancel);

    /// <summary>Edits a document that starts as <paramref name="initial"/> if it is missing. The first edits of devices merge.</summary>
    public Task<T> EditOrCreateAsync<T>(
        string key, T initial, Action<T> edit, EditMode mode = EditMode.Merge, CancellationToken cancel = default)
        where T : class => EditOrCreateAsync(key, initial, ObjectEdit.InPlace(edit), mode, cancel);

    /// <inheritdoc cref="EditOrCreateAsync{T}(string, T, Action{T}, EditMode, CancellationToken)"/>
    public Task<T> EditOrCreateAsync<T>(
        string key, T initial, Func<T, T> edit, EditMode mode = EditMode.Merge, CancellationToken cancel = default)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(initial);
        return RunEditAsync(key, initial, edit, mode, cancel)!;
    }

    /// <summary>Stores writes as one change. Callbacks run in the caller's context, so they may use a user interface.</summary>
    internal async Task CommitAsync(TypedWrite[] writes, CancellationToken cancel, long? replacedId = null)
    {
        if (!writes.Any(write => write.CallsBack))
        {
            await WriteAsync((rules, now) => Make(rules, TypedChanges.StepsOf(writes, rules.ViewOf), now), cancel).ConfigureAwait(false);
            return;
        }

        while (true)
        {
            var texts = await Task.Run(() => TextsOf(writes), cancel);
            var steps = TypedChanges.StepsOf(writes, key => texts[key] is { } text ? JsonNode.Parse(text)!.AsObject() : null);
            var changesNothing = replacedId is null && steps.TrueForAll(step => step.OnlyDefaults);
            if (changesNothing && await Task.Run(() => Copy.Use(rules => steps.TrueForAll(rules.IsRedundant)), cancel)) return;

            var isStored = await WriteAsync(
                (rules, now) => texts.All(read => rules.Read(read.Key) == read.Value) ? Make(rules, steps, now) : null, cancel);
            if (isStored) return;
        }

        Change Make(BucketCopy rules, List<Step> steps, DateTimeOffset now) =>
            replacedId is { } id ? rules.Replace(id, steps, now) : rules.Make(steps, now);
    }

    /// <summary>The documents of some writes, all of one moment.</summary>
    private Dictionary<string, string?> TextsOf(TypedWrite[] writes) => Copy.Use(rules =>
    {
        Dictionary<string, string?> texts = new(StringComparer.Ordinal);
        foreach (var write in writes) texts[write.Key] = write.CallsBack ? TextOf(write.Key) : rules.Read(write.Key);
        return texts;
    });

    private async Task<T?> RunEditAsync<T>(string key, T? initial, Func<T, T> edit, EditMode mode, CancellationToken cancel)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(edit);
        T? edited = null;
        var write = TypedWrite.Edit(Name, key, initial, document => edited = edit(document), mode, _json, HandlesConflictsOf<T>());
        await CommitAsync([write with { FitTo = FitUnlessMissing }], cancel);
        return edited;

        Step[] FitUnlessMissing(JsonObject? shown)
        {
            edited = null;
            return shown is null && initial is null ? [] : write.FitTo(shown);
        }
    }
}
