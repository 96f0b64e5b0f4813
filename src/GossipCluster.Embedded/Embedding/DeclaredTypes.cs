using System.Collections.Concurrent;
using GossipCluster.Actors.Store;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace GossipCluster.Node.Embedding;

/// <summary>Creates the bucket types and indexes that an application declares. Other differences are only reported.</summary>
internal sealed partial class DeclaredTypes(IReadOnlyList<DeclaredType> all, ISchema schema, UniqueDeclarations unique, ILogger log)
{
    // A search for duplicates reads whole indexes, and only a person can remove them.
    private static readonly TimeSpan PauseAfterDuplicates = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, long> _duplicatesFoundAt = new(StringComparer.Ordinal);

    // Why the last attempt to create a type or its indexes has failed.
    private readonly ConcurrentDictionary<string, string> _causes = new(StringComparer.Ordinal);

    /// <summary>True if this node knows a type of each name, with its indexes.</summary>
    public bool Exist => all.All(declared => schema.Find(declared.Name) is { } type && !LacksIndexes(declared, type));

    /// <summary>Why a declared type cannot be used yet; null if it exists, or was not declared.</summary>
    public string? WhyMissing(string name)
    {
        if (schema.Find(name) is not null || !all.Any(declared => declared.Name == name)) return null;
        var cause = _causes.GetValueOrDefault(name, "The node is still starting.");
        return $"The bucket type '{name}' is not created yet. {cause}";
    }

    /// <summary>Makes one attempt for each type that is missing.</summary>
    public Task CreateMissingAsync(CancellationToken cancel) =>
        Task.WhenAll(all.Where(declared => schema.Find(declared.Name) is null).Select(declared => CreateAsync(declared, cancel)));

    /// <summary>Makes one attempt for each existing type that lacks indexes.</summary>
    public async Task AddIndexesAsync(CancellationToken cancel)
    {
        foreach (var declared in all)
        {
            if (schema.Find(declared.Name) is not { } existing || !LacksIndexes(declared, existing)) continue;

            var cause = await StoreIndexesAsync(declared, existing, cancel) ?? await ConfirmAsync(declared, cancel);
            if (cause is null || _causes.GetValueOrDefault(declared.Name) == cause) continue;

            SayNotIndexed(log, declared.Name, cause);
            _causes[declared.Name] = cause;
        }
    }

    /// <summary>Logs each type that the cluster has with another definition.</summary>
    public void ReportDifferences()
    {
        foreach (var declared in all)
        {
            if (schema.Find(declared.Name) is not { } existing) continue;
            var differences = declared.DifferencesFrom(schema, existing);
            if (!declared.Fits(existing)) SayUnfit(log, declared.Name, differences);
            else if (differences.Length > 0) SayDifferent(log, declared.Name, differences);
        }
    }

    /// <summary>The health of an application whose node is ready.</summary>
    public HealthCheckResult HealthOf(string readiness)
    {
        var problems = string.Join(' ', all.Select(ProblemOf).OfType<string>());
        return problems.Length == 0 ? HealthCheckResult.Healthy(readiness) : HealthCheckResult.Degraded(problems);
    }

    private static bool LacksIndexes(DeclaredType declared, BucketType existing) => declared.WithIndexes(existing) is not null
        || existing.UnconfirmedIndexes.Names.Any(declared.Type.Properties.Indexes.Names.Contains);

    private async Task<string?> StoreIndexesAsync(DeclaredType declared, BucketType existing, CancellationToken cancel)
    {
        if (declared.WithIndexes(existing) is not { } indexed) return null;
        if (indexed.Properties.Indexes.ConflictWith(indexed.DataType) is { } conflict) return $"Its indexes {conflict}.";

        var change = new TypeChange(existing) { AddedIndexes = declared.Type.Properties.Indexes.Names, IsOnlyOfIndexes = true };
        return (await schema.ChangeTypeAsync(change, cancel)).Refusal;
    }

    private async Task<string?> ConfirmAsync(DeclaredType declared, CancellationToken cancel)
    {
        var clock = TimeProvider.System;
        if (_duplicatesFoundAt.TryGetValue(declared.Name, out var at) && clock.GetElapsedTime(at) < PauseAfterDuplicates)
            return _causes.GetValueOrDefault(declared.Name);

        var failed = await unique.ConfirmAsync(declared.Name, declared.Type.Properties.Indexes.Names, cancel);
        if (failed is { HasDuplicates: true }) _duplicatesFoundAt[declared.Name] = clock.GetTimestamp();
        return failed?.Sentence;
    }

    private string? ProblemOf(DeclaredType declared) => schema.Find(declared.Name) switch
    {
        null => WhyMissing(declared.Name),
        var existing when LacksIndexes(declared, existing) =>
            $"The bucket type '{declared.Name}' lacks declared indexes. {_causes.GetValueOrDefault(declared.Name)}".TrimEnd(),
        var existing when declared.Fits(existing) => null,
        var existing => $"The cluster has another bucket type '{declared.Name}': {declared.DifferencesFrom(schema, existing)}.",
    };

    private async Task CreateAsync(DeclaredType declared, CancellationToken cancel)
    {
        var reply = await schema.PutTypeAsync(declared.Type, cancel);
        if (reply.Refusal is not { } cause || schema.Find(declared.Name) is not null) return;
        if (_causes.GetValueOrDefault(declared.Name) != cause) SayNotCreated(log, declared.Name, cause);
        _causes[declared.Name] = cause;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The bucket type {Name} is not created yet, and the node keeps trying: {Cause}")]
    private static partial void SayNotCreated(ILogger log, string name, string cause);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The bucket type {Name} lacks declared indexes, and the node keeps trying: {Cause}")]
    private static partial void SayNotIndexed(ILogger log, string name, string cause);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The cluster has the bucket type {Name} with other properties than BucketTypes "
        + "declares, and they stay in force: {Differences}")]
    private static partial void SayDifferent(ILogger log, string name, string differences);

    [LoggerMessage(Level = LogLevel.Error, Message = "The cluster has another bucket type {Name} than BucketTypes declares: {Differences}. "
        + "That cannot be changed, so declare a type with another name")]
    private static partial void SayUnfit(ILogger log, string name, string differences);
}
