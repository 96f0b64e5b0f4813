namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>A Redis key with its value.</summary>
/// <param name="Database">The number of its database among the plain or the atomic ones, from 0.</param>
/// <param name="Name">Its name.</param>
/// <param name="Value">The value. With <see cref="Rest"/>, only its first part.</param>
/// <param name="Expires">When it expires; null if it does not.</param>
internal sealed record RedisEntry(int Database, byte[] Name, RedisData Value, DateTimeOffset? Expires = null)
{
    /// <summary>The field with the last id of a stream, which no other key has.</summary>
    public const string StreamField = "stream_register";

    public const int Databases = 16;
    public const int BytesMax = 64 << 20;

    /// <summary>The other parts of a collection that is not in memory as a whole. Each enumeration reads them again.</summary>
    public IAsyncEnumerable<RedisData>? Rest { get; init; }

    /// <summary>The number of distinct items in all parts. A scan can return an item twice.</summary>
    public long Count { get; init; } = Value.Count;

    /// <summary>Null, or why the cluster cannot hold this key. It does not read <see cref="Rest"/>.</summary>
    public string? Problem => ProblemOf(Database, Name) ?? Value.Problem ?? RedisData.TooLarge("The key", Value.ByteCount, BytesMax)
        ?? (Count == 0 && Value is not RedisData.Entries ? "Redis has no empty hashes, lists, sets or sorted sets." : null);

    /// <summary>Null, or why the cluster cannot hold any key with this name.</summary>
    public static string? ProblemOf(int database, byte[] name) => database is < 0 or >= Databases
        ? $"Only the databases 0 to {Databases - 1} of a source can be imported. --atomic copies them into the atomic ones."
        : RedisName.ProblemOf("The name", name);

    /// <summary>The whole value, in parts that fit into one command each.</summary>
    public async IAsyncEnumerable<RedisData> PartsAsync()
    {
        foreach (var part in Value.Split()) yield return part;
        if (Rest is null) yield break;
        await foreach (var page in Rest)
        {
            foreach (var part in page.Split()) yield return part;
        }
    }
}

/// <summary>One key cannot be copied. The import lists it, and continues.</summary>
internal sealed class KeyRefusedException(string reason) : Exception(reason);
