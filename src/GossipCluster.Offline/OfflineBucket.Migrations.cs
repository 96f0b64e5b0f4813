using System.Linq.Expressions;
using GossipCluster.Client;
using GossipCluster.Offline.Writes;

namespace GossipCluster.Offline;

#pragma warning disable RS0026 // The callback decides between the overloads with optional parameters.

/// <content>Changes that a migration has overtaken.</content>
public sealed partial class OfflineBucket
{
    /// <summary>Upgrades the changes that were made before a migration. Pass what the office passes to <c>MigrateAsync</c>.</summary>
    /// <remarks>
    /// The callback gets the document before and after such a change, and the device uploads the difference of its results. It runs on a
    /// thread of the sync, also for changes that were refused before this call. Without it, they stay failed.
    /// </remarks>
    /// <param name="version">The member with the version.</param>
    /// <param name="from">The version that the callback expects.</param>
    /// <param name="to">The version after it.</param>
    /// <param name="edit">Changes one document. It must always give the same result for the same document.</param>
    /// <param name="keyPrefix">Limits it to these keys. Default: the <see cref="KeyPrefixAttribute"/> of the class, or all keys.</param>
    public void OnMigration<T>(Expression<Func<T, long?>> version, int from, int to, Func<T, T> edit, string? keyPrefix = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(version);
        ArgumentNullException.ThrowIfNull(edit);
        ArgumentOutOfRangeException.ThrowIfNegative(from);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(to, from);
        _resolver.Upgrader.Set(DocumentUpgrade.Of(Name, version, from, to, edit, keyPrefix, _json));
        if (Status.FailedCount > 0) Loop.NoteChange();
    }

    /// <summary>Upgrades changes with a callback that changes its object in place.</summary>
    /// <inheritdoc cref="OnMigration{T}(Expression{Func{T, long?}}, int, int, Func{T, T}, string?)"/>
    public void OnMigration<T>(Expression<Func<T, long?>> version, int from, int to, Action<T> edit, string? keyPrefix = null)
        where T : class => OnMigration(version, from, to, ObjectEdit.InPlace(edit), keyPrefix);
}
