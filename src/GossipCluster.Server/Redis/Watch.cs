using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>What a connection watches: keys, and their <see cref="KeyVersion"/> at that time.</summary>
internal abstract class Watch(string bucket)
{
    public static RedisCommand[] Commands =>
    [
        new(
            "WATCH", -2,
            "Always decides. In the databases 0 to 15, you can watch only one key, and the transaction can use no other key. "
            + "There, a write that leaves the value unchanged has [other rules for aborting "
            + "`EXEC`](../develop/moving-from-redis.md#transactions).")
            { Run = WatchAsync, AlsoRuns = ClientState.InTransaction, Keys = (1, -1, 1) },
        RedisCommand.Local("UNWATCH", 1, (client, _) => Unwatch(client)) with { Plan = _ => CommandPlan.Of(RedisReply.Ok) },
    ];

    public string Bucket => bucket;

    /// <summary>Why WATCH has failed. A client may have sent its transaction already, which must not run unguarded.</summary>
    public string? Error { get; private set; }

    public bool HasChanged { get; protected set; }

    /// <summary>True if the first WATCH has failed, and the client waited for its reply.</summary>
    protected bool MayStartAgain { get; private set; }

    /// <summary>True once a WATCH has succeeded.</summary>
    protected abstract bool HasVersions { get; }

    /// <summary>The first calls of the transaction.</summary>
    public abstract IEnumerable<KeyCall> ToChecks();

    /// <summary>True if WATCH has failed, and a transaction with this first key belongs to the next user of a pooled connection.</summary>
    public virtual bool IsUnrelatedTo(string? firstKey) => false;

    /// <summary>Throws unless a transaction on these keys can be guarded.</summary>
    public abstract void RequireOnly(string database, IEnumerable<string> keys);

    /// <summary>Lets a plan that uses a watched key also read its version, if that is needed.</summary>
    public virtual CommandPlan Observe(string database, CommandPlan plan) => plan;

    /// <summary>Reads the versions of further keys.</summary>
    protected abstract Task AddAsync(RedisConnection client, ReadOnlyMemory<byte>[] names);

    private static async ValueTask<RedisReply?> WatchAsync(RedisConnection client, Arguments args)
    {
        if (client.Transaction is not null) throw new RedisCommandException("ERR WATCH inside MULTI is not allowed");
        var names = args.Rest();

        // A client that repeats a failed WATCH may not send UNWATCH first.
        if (client.Watched is { MayStartAgain: true }) client.Watched = null;
        client.Watched ??= client.IsAtomic ? new WatchedKeys(client.Bucket) : new WatchedKey(client.Bucket, names[0]);
        var watched = client.Watched;
        try
        {
            await watched.AddAsync(client, names);
            return RedisReply.Ok;
        }
        catch (RedisCommandException error)
        {
            watched.Error = error.Message;
            watched.MayStartAgain = !watched.HasVersions && !client.HasMoreInput;
            throw;
        }
    }

    private static RedisReply Unwatch(RedisConnection client)
    {
        client.Watched = null;
        return RedisReply.Ok;
    }
}
