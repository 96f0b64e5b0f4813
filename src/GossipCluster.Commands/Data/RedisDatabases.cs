using System.Globalization;
using GossipCluster.Client;

namespace GossipCluster.Commands.Data;

/// <summary>Finds commands that name a Redis database in a bucket that no Redis client uses. They would succeed without effect.</summary>
public static class RedisDatabases
{
    private const string PlainType = "redis";
    private const string AtomicType = "redis-atomic";
    private const int Count = 16;

    /// <summary>Says where the database is, if it cannot be in this bucket; otherwise null.</summary>
    public static string? WhyWrong(string type, string bucket)
    {
        ArgumentNullException.ThrowIfNull(bucket);
        if (type is not (PlainType or AtomicType)) return null;

        // INFO calls a database db0.
        var digits = bucket.StartsWith("db", StringComparison.OrdinalIgnoreCase) ? bucket[2..] : bucket;
        if (!int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)) return null;
        if (number >= 2 * Count) return $"There is no Redis database {number}. The databases are redis 0 to 15, and {AtomicType} 16 to 31.";

        var right = string.Create(CultureInfo.InvariantCulture, $"{(number < Count ? PlainType : AtomicType)} {number}");
        if (right == $"{type} {bucket}") return null;

        var sentence = $"No Redis database is in {type}/{bucket}. For database {number}, write: {right}";
        return type == AtomicType && number < Count ? $"{sentence}\n{OnAtomicPort(number)}" : sentence;
    }

    /// <summary>Refuses a bucket for which <see cref="WhyWrong"/> has a sentence, unless somebody has stored keys there.</summary>
    /// <exception cref="CommandException">The user means another bucket.</exception>
    public static async Task RequireRightTypeAsync(GossipClusterClient node, string type, string? bucket, CancellationToken cancel)
    {
        if (bucket is null || WhyWrong(type, bucket) is not { } sentence) return;
        if (!await HasKeysAsync(node, type, bucket, cancel)) throw new CommandException(sentence, ExitCode.NotFound);
    }

    /// <summary>For an empty database: a sentence if the one with its number on the atomic port has keys; otherwise null.</summary>
    public static async Task<string?> FindAtomicTwinAsync(GossipClusterClient node, string type, string bucket, CancellationToken cancel)
    {
        if (type != PlainType || !int.TryParse(bucket, NumberStyles.None, CultureInfo.InvariantCulture, out var number)) return null;
        var twin = (number + Count).ToString(CultureInfo.InvariantCulture);
        return number < Count && await HasKeysAsync(node, AtomicType, twin, cancel) ? OnAtomicPort(number) : null;
    }

    /// <summary>Adds <see cref="RequireRightTypeAsync"/> to a command whose first arguments are a bucket type and a bucket.</summary>
    internal static CommandDefinition Checked(CommandDefinition command) => command with
    {
        Handler = async (run, cancel) =>
        {
            await RequireRightTypeAsync(run.Node, run.TextOf(command.Arguments[0])!, run.TextOf(command.Arguments[1]), cancel);
            return await command.Handler(run, cancel);
        },
    };

    private static string OnAtomicPort(int number) =>
        $"For database {number} of the port that --redis-atomic opens, write: {AtomicType} {number + Count}";

    private static async Task<bool> HasKeysAsync(GossipClusterClient node, string type, string bucket, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(node);
        try
        {
            return await node.KeysAsync(type, bucket, cancel).AnyAsync(cancel);
        }
        catch (GossipClusterException refused) when (refused.Status is not null)
        {
            // The type does not exist yet, the token is for other buckets, or nodes are away.
            return false;
        }
    }
}
