using Amazon.S3;
using Amazon.S3.Model;

namespace GossipCluster.Cli.Backup.Storage;

/// <summary>Frees the space of deleted objects in a bucket with versioning, where a delete only hides them.</summary>
/// <remarks>
/// Versions protect backups from a thief only if the credentials cannot delete them. So a refusal is no failure, and a lifecycle rule
/// for old versions is left to do its work: its days are the time that the operator has chosen for undoing a delete.
/// </remarks>
internal sealed class S3Versions(S3Objects objects, Action<string> warn)
{
    private const int ParallelMax = 8;

    private bool? _hasRule;
    private bool _hasWarned;

    /// <summary>Deletes all versions of the chosen objects among those whose names begin with a text.</summary>
    public static async Task DeleteAsync(S3Objects objects, string start, Func<string, bool> isChosen, CancellationToken cancel)
    {
        if (!objects.HasVersions) return;

        var versions = (await objects.ListVersionsAsync(start, cancel)).Where(version => isChosen(version.Name));
        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = cancel };

        // Delete markers go last. Without its marker, a version that Object Lock protects would be visible again.
        foreach (var step in versions.GroupBy(version => version.IsDeleteMarker).OrderBy(step => step.Key))
        {
            await Parallel.ForEachAsync(step, options, async (version, stop) => await objects.DeleteVersionAsync(version, stop));
        }
    }

    /// <summary>True if a rule deletes the old versions of all objects with a prefix.</summary>
    public static bool Covers(LifecycleRule rule, string prefix)
    {
        var deletesAll = rule.NoncurrentVersionExpiration is { NoncurrentDays: > 0, NewerNoncurrentVersions: null or 0 };
#pragma warning disable CS0618 // Servers still return rules in the older form, which has the prefix outside a filter.
        var isBelow = prefix.StartsWith(rule.Prefix ?? string.Empty, StringComparison.Ordinal);
#pragma warning restore CS0618
        var isEnabled = rule.Status == LifecycleRuleStatus.Enabled;
        return isEnabled && deletesAll && isBelow && Selects(rule.Filter?.LifecycleFilterPredicate, prefix);
    }

    /// <summary>Like <see cref="DeleteAsync"/>, unless a lifecycle rule does that. It warns once if the space stays in use.</summary>
    public async Task FreeAsync(string start, Func<string, bool> isChosen, CancellationToken cancel)
    {
        if (!objects.HasVersions) return;

        _hasRule ??= await HasRuleAsync(cancel);
        if (_hasRule.Value) return;
        try
        {
            await DeleteAsync(objects, start, isChosen, cancel);
        }
        catch (IOException failed)
        {
            if (_hasWarned) return;

            _hasWarned = true;
            warn($"Warning: the S3 bucket has versioning, so deleted backups still take space. {failed.Message} "
                + "Add a lifecycle rule with NoncurrentVersionExpiration, and allow this command s3:GetLifecycleConfiguration.");
        }
    }

    private static bool Selects(LifecycleFilterPredicate? filter, string prefix) => filter switch
    {
        null => true,
        LifecyclePrefixPredicate only => prefix.StartsWith(only.Prefix ?? string.Empty, StringComparison.Ordinal),
        LifecycleAndOperator all => (all.Operands ?? []).TrueForAll(operand => Selects(operand, prefix)),
        _ => false,
    };

    private async Task<bool> HasRuleAsync(CancellationToken cancel)
    {
        try
        {
            return (await objects.LifecycleRulesAsync(cancel)).Exists(rule => Covers(rule, objects.Address.Prefix));
        }
        catch (IOException)
        {
            // A bucket without rules answers with an error, and so does one that does not show them.
            return false;
        }
    }
}

/// <summary>A version of an object. A delete marker has no content, and hides the versions before it.</summary>
internal sealed record S3Version(string Name, string Id, bool IsDeleteMarker);
