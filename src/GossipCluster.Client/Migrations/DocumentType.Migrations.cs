using System.Linq.Expressions;
using GossipCluster.Json.Devices;

#pragma warning disable RS0026 // The callback decides between the overloads with optional parameters.

namespace GossipCluster.Client;

/// <content>Migrations, which edit each document of a bucket once.</content>
public sealed partial class DocumentType
{
    /// <summary>Edits each document that has one version, and gives it another version in the same guarded write.</summary>
    /// <remarks>You can interrupt it, repeat it, and run it in several processes at once. It needs a majority for each key.</remarks>
    /// <param name="bucket">The bucket, which may be atomic.</param>
    /// <param name="version">A member of the class, such as <c>product => product.Version</c>.</param>
    /// <param name="from">The version that the edit expects. A document without the member has the default of its class.</param>
    /// <param name="to">The version after the edit. Documents with this version or a greater one are left alone.</param>
    /// <param name="edit">Changes one document. It runs again after a conflict, but never on two threads at once.</param>
    /// <param name="options">Which keys to migrate, and where to report progress.</param>
    /// <param name="cancel">Interrupts the migration. Each document is migrated completely or not at all.</param>
    /// <exception cref="MigrationException">Some documents could not be migrated. All others were.</exception>
    /// <exception cref="GossipClusterException">The cluster has failed or refused. Call the method again to continue.</exception>
    public Task<MigrationProgress> MigrateAsync<T>(
        string bucket, Expression<Func<T, long?>> version, int from, int to, Func<T, T> edit, MigrationOptions? options = null,
        CancellationToken cancel = default)
        where T : class
    {
        ArgumentException.ThrowIfNullOrEmpty(bucket);
        ArgumentNullException.ThrowIfNull(edit);
        ArgumentOutOfRangeException.ThrowIfNegative(from);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(to, from);
        options ??= MigrationOptions.None;
        if (options.ConcurrencyMax < 1) throw new ArgumentOutOfRangeException(nameof(options), "ConcurrencyMax must be 1 or more.");

        options = options with { KeyPrefix = options.KeyPrefix ?? KeyPrefixAttribute.Of(typeof(T)) };
        var versioned = new VersionedEdit<T>(_json, version, from, to, edit) { ChecksClass = options.KeyPrefix is null };
        var document = new DocumentMigration(_client, versioned.StepsFor);
        return RunAsync();

        async Task<MigrationProgress> RunAsync()
        {
            var note = new Migration(versioned.Member, to, options.KeyPrefix ?? string.Empty);
            await new MigrationNotes(_client, _name, bucket).AddAsync(note, cancel);
            return await new BucketMigration(_client, new DataKey(_name, bucket, Key: null), document, options).RunAsync(cancel);
        }
    }

    /// <summary>Migrates a bucket with an edit that changes its object in place, as in <c>product => product.Price *= 100</c>.</summary>
    /// <inheritdoc cref="MigrateAsync{T}(string, Expression{Func{T, long?}}, int, int, Func{T, T}, MigrationOptions?, CancellationToken)"/>
    public Task<MigrationProgress> MigrateAsync<T>(
        string bucket, Expression<Func<T, long?>> version, int from, int to, Action<T> edit, MigrationOptions? options = null,
        CancellationToken cancel = default)
        where T : class => MigrateAsync(bucket, version, from, to, ObjectEdit.InPlace(edit), options, cancel);
}
