#pragma warning disable RS0026 // The callback decides between the overloads with optional parameters.

namespace GossipCluster.Client;

/// <content>Edits, which write the difference that a callback has made.</content>
public sealed partial class DocumentType
{
    private EditMode? Mode { get; init; }

    /// <summary>The same documents, with this mode for all edits that name none.</summary>
    public DocumentType With(EditMode mode) => new(_client, _name, _json) { Mode = mode };

    /// <summary>Reads a document, runs the callback, and writes what it has changed. Members that the class does not know stay.</summary>
    /// <remarks>
    /// The callback runs again after a conflict, so it should have no other effects. To add to a number on both sides of a split,
    /// mark it with <see cref="SumAttribute"/>.
    /// </remarks>
    /// <returns>
    /// The edited object, or with <see cref="WriteOptions.ReturnBody"/> the merged one. If there is no such document,
    /// <see cref="Datum{T}.Exists"/> is false and nothing is written.
    /// </returns>
    public Task<Datum<T>> EditAsync<T>(
        string bucket, string key, Action<T> edit, EditOptions? options = null, CancellationToken cancel = default)
        where T : class => RunEditAsync(bucket, key, initial: null, ObjectEdit.InPlace(edit), options, cancel);

    /// <summary>Edits an immutable object. The callback returns the new one, as in <c>order => order with { Note = "x" }</c>.</summary>
    /// <inheritdoc cref="EditAsync{T}(string, string, Action{T}, EditOptions?, CancellationToken)"/>
    public Task<Datum<T>> EditAsync<T>(
        string bucket, string key, Func<T, T> edit, EditOptions? options = null, CancellationToken cancel = default)
        where T : class => RunEditAsync(bucket, key, initial: null, edit, options, cancel);

    /// <summary>Edits a document that starts as <paramref name="initial"/> if it is missing. Concurrent first edits merge too.</summary>
    public Task<Datum<T>> EditOrCreateAsync<T>(
        string bucket, string key, T initial, Action<T> edit, EditOptions? options = null, CancellationToken cancel = default)
        where T : class => EditOrCreateAsync(bucket, key, initial, ObjectEdit.InPlace(edit), options, cancel);

    /// <inheritdoc cref="EditOrCreateAsync{T}(string, string, T, Action{T}, EditOptions?, CancellationToken)"/>
    public Task<Datum<T>> EditOrCreateAsync<T>(
        string bucket, string key, T initial, Func<T, T> edit, EditOptions? options = null, CancellationToken cancel = default)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(initial);
        KeyPrefixAttribute.Require(key, initial);
        return RunEditAsync(bucket, key, initial, edit, options, cancel);
    }

    /// <summary>Saves a form. It writes only what differs from the object that the form has shown, so other changes stay.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="key">The document.</param>
    /// <param name="loaded">The object that the form has shown, or a copy of it.</param>
    /// <param name="edited">Another object, with the values of the form.</param>
    /// <param name="options">As for an edit.</param>
    /// <param name="cancel">Stops waiting.</param>
    /// <returns>The document with all changes. If it is missing, <see cref="Datum{T}.Exists"/> is false and nothing is written.</returns>
    /// <exception cref="SaveConflictException{T}">Somebody else has given one of the changed members another value.</exception>
    public Task<Datum<T>> SaveAsync<T>(
        string bucket, string key, T loaded, T edited, EditOptions? options = null, CancellationToken cancel = default)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(loaded);
        ArgumentNullException.ThrowIfNull(edited);
        if (ReferenceEquals(loaded, edited))
            throw new ArgumentException("Both are the same object, so they have no difference. Let the form edit a copy.", nameof(edited));

        var needsUnchanged = WithDefaults(options).Mode == EditMode.IfUnchanged;
        var changes = new FormChanges<T>(loaded, edited, _json, $"{bucket}/{key}") { NeedsUnchanged = needsUnchanged };
        return RunEditAsync<T>(bucket, key, initial: null, changes.ApplyTo, options, cancel);
    }

    private Task<Datum<T>> RunEditAsync<T>(
        string bucket, string key, T? initial, Func<T, T> edit, EditOptions? options, CancellationToken cancel)
        where T : class
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        ArgumentNullException.ThrowIfNull(edit);
        edit = KeyPrefixAttribute.Guard(key, edit);
        options = WithDefaults(options);
        var run = new DocumentEdit<T>(_client, new DataKey(_name, bucket, key), _json, edit, options) { Initial = initial };
        return run.RunAsync(cancel);
    }

    private EditOptions WithDefaults(EditOptions? options) =>
        (options ?? EditOptions.None).WithDefault(Mode ?? (_client as GossipClusterClient)?.Options.EditMode);
}
