using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Offline.Protocol;

#pragma warning disable RS0026 // The callback decides between the overloads with optional parameters.

namespace GossipCluster.Offline;

/// <content>Edits, which write the difference that a callback has made.</content>
public sealed partial class OfflineBucket
{
    /// <summary>Reads a document, runs the callback, and writes what it has changed. Members that the class does not know stay.</summary>
    /// <remarks>
    /// The callback runs again if the local document changes meanwhile. A conflict that only the cluster finds refuses the change.
    /// <c>order.Views++</c> sets a number: to count, use <see cref="IncrementAsync"/>.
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

    /// <summary>The callback runs outside the lock and in the caller's context, so it may use a user interface.</summary>
    private async Task<T?> RunEditAsync<T>(string key, T? initial, Func<T, T> edit, EditMode mode, CancellationToken cancel)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(edit);
        while (true)
        {
            var text = await Task.Run(() => TextOf(key), cancel);
            if (text is null && initial is null) return null;

            JsonElement? stored = text is null ? null : JsonElement.Parse(text);
            var (edited, difference) = ObjectEdit.Run(stored, initial, edit, _json, $"{Name}/{key}");
            var steps = difference.ForDevice(mode, StepForm.Older);
            if (steps.IsEmpty) return edited;

            // The document may exist only through a waiting change, which can still be refused.
            if (text is not null && initial is not null) steps.Default(string.Empty, _json.Write(initial));
            var step = (Step.Edit(key, steps.Json), new DocumentClass(typeof(T), _json.Options));
            var isStored = await WriteAsync((rules, now) => rules.Read(key) == text ? rules.MakeTyped([step], now) : null, cancel);
            if (isStored) return edited;
        }
    }
}
