using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Client.Differences;
using GossipCluster.Json;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Rules.Conflicts;
using GossipCluster.Offline.Sync;
using GossipCluster.Offline.Writes;

namespace GossipCluster.Offline;

/// <content>Refused changes as objects.</content>
public sealed partial class OfflineBucket
{
    /// <summary>Sets the handler for conflicts of a class and its listed subclasses. Call it before the first write.</summary>
    /// <remarks>
    /// From now on, those changes are refused if somebody else has changed a value that they assign. The handler runs on a thread of
    /// the sync, also for changes that were refused before this call, and again if the document changes once more.
    /// </remarks>
    /// <param name="resolve">Returns the document as it shall be. If it returns null or throws, the changes stay failed.</param>
    public void OnConflict<T>(Func<Conflict<T>, T?> resolve)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(resolve);
        string[] served = [.. ClassesOf<T>().Select(TypedWrite.NameOf)];
        var prefix = KeyPrefixAttribute.Of(typeof(T)) ?? string.Empty;
        _resolver.SetHandler(new ConflictHandler(typeof(T), served, prefix, conflict => Resolve(conflict, resolve)));
        if (Status.FailedCount > 0) Loop.NoteChange();
    }

    internal bool HandlesConflictsOf<T>() => _resolver.HasHandler(TypedWrite.ClassOf<T>());

    internal DocumentVersions<T> VersionsOf<T>(long id, string key)
        where T : class
    {
        KeyPrefixAttribute.RequireFor(typeof(T), key);
        var (start, mine, present) = Copy.Use(rules => TextsOf(rules.Stored, id, key));
        return new DocumentVersions<T>(ObjectOf(start), ObjectOf(mine), ObjectOf(present));

        T? ObjectOf(string? text) => text is null ? null : Parse<T>(key, text);
    }

    private (string? Start, string? Mine, string? Present) TextsOf(StoredBucket stored, long id, string key)
    {
        if (!stored.Outbox.Failed.TryGetValue(id, out var failed))
            throw new InvalidOperationException("The change was dismissed or repeated, so the file no longer has its documents.");

        var before = stored.Starts.Of(failed, key);
        var start = before?.ToJsonString();
        if (failed.Starts is null) before = stored.ViewOf(key)?.DeepClone().AsObject();
        return (start, StartDocuments.Replay(before, failed.StepsOn(key))?.ToJsonString(), TextOf(key));
    }

    /// <summary>A subclass that is not listed would be read as its base, and the result of the handler would lack its changes.</summary>
    private IEnumerable<Type> ClassesOf<T>() =>
        (_json.ContractOf(typeof(T)).PolymorphismOptions?.DerivedTypes.Select(derived => derived.DerivedType) ?? []).Append(typeof(T));

    /// <summary>The edit that turns the present document into the result of a handler; null if there is no result.</summary>
    private Resolution? Resolve<T>(DocumentConflict conflict, Func<Conflict<T>, T?> resolve)
        where T : class
    {
        T? result = null;
        List<LeftPart> left = [];
        var write = TypedWrite.Edit<T>(Name, conflict.Key, initial: null, Edit, EditMode.Merge, _json, guardsValues: true);
        var steps = TypedChanges.StepsOf([write], _ => conflict.Present);
        return result is null ? null : new Resolution(steps, left);

        T Edit(T present)
        {
            (var merged, left) = conflict.Merge(EditsBetween, IsKnown);
            var mine = Read(conflict.Mine);
            result = resolve(new Conflict<T>(conflict.Key, Read(conflict.Start), mine, present, Read(merged)));

            // With these two, the application itself has said what becomes of all steps.
            var dropsAll = ReferenceEquals(result, present);
            if (dropsAll || ReferenceEquals(result, mine)) left.RemoveAll(one => dropsAll || IsKnown(one.Part.Pointer));
            return result ?? present;
        }

        bool IsKnown(string pointer) => JsonPointer.TokensOf(pointer) is not [var first, ..] || ClassesOf<T>()
            .Select(type => ClassShape.Of(_json, _json.ContractOf(type)))
            .Any(shape => !shape.IsClass || shape.Contract.Properties.Any(one => one.IsExtensionData)
                || shape.Reads(JsonPointer.Unescape(first)) || first == shape.Discriminator);

        Step[] EditsBetween(JsonObject before, JsonObject after) =>
            TypedWrite.Edit<T>(Name, conflict.Key, initial: null, _ => Read(after), EditMode.Merge, _json).FitTo(before);

        T Read(JsonObject version) => Parse<T>(conflict.Key, version.ToJsonString());
    }
}
