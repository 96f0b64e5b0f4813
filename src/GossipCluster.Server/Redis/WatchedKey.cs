using System.Text;
using GossipCluster.Core.Data.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>The key that a connection watches, and its <see cref="KeyVersion"/> at that time.</summary>
/// <remarks>
/// A key can return to an earlier version, such as when it is created and deleted. So each command of the connection on the key also reads
/// the version. If EXEC succeeds, the client has seen only the state on which its transaction ran.
/// </remarks>
internal sealed class WatchedKey(string bucket, ReadOnlyMemory<byte> name)
{
    private string? _version;
    private bool _hasOtherKeys;

    public static RedisCommand[] Commands =>
    [
        new("WATCH", -2, "Decides. Only one key, and the transaction can use no other.")
            { Run = WatchAsync, AlsoRuns = ClientState.InTransaction, Keys = (1, -1, 1) },
        RedisCommand.Local("UNWATCH", 1, (client, _) => Unwatch(client)) with { Plan = _ => CommandPlan.Of(RedisReply.Ok) },
    ];

    public string Bucket => bucket;

    /// <summary>Why WATCH has failed. A client may have sent its transaction already, which must not run unguarded.</summary>
    public string? Error { get; private set; }

    public bool HasChanged { get; private set; }

    /// <summary>True if the first WATCH has failed, and the client waited for its reply.</summary>
    private bool MayStartAgain { get; set; }

    private string Key { get; } = KeyCall.KeyOf(name);

    /// <summary>The first call of the transaction.</summary>
    public KeyCall ToCheck() => new(KeyVersion.Check, name, Encoding.ASCII.GetBytes(_version!)) { IsInTransaction = true };

    /// <summary>True if WATCH has failed, and a transaction with this first key belongs to the next user of a pooled connection.</summary>
    /// <remarks>A successful WATCH would have refused that transaction, so no working program relies on the guard.</remarks>
    public bool IsUnrelatedTo(string? firstKey) => MayStartAgain && !_hasOtherKeys && firstKey is not null && firstKey != Key;

    /// <summary>Throws unless all these keys are the watched one.</summary>
    public void RequireOnly(string database, IEnumerable<string> keys)
    {
        if (keys.Any(key => key != Key || database != bucket))
            throw new RedisCommandException("CROSSSLOT WATCH and its transaction must use one key. Put the values into one hash.");
    }

    /// <summary>If the plan uses the key, the result also reads the version, in the same atomic step.</summary>
    public CommandPlan Observe(string database, CommandPlan plan)
    {
        if (_version is null || HasChanged || database != bucket || !Array.Exists(plan.Calls, call => call.Key == Key)) return plan;
        KeyCall[] calls = [.. plan.Calls, new KeyCall(KeyVersion.Read, name)];
        foreach (var call in calls) call.IsInTransaction = call.Key == Key;
        return new CommandPlan(calls, Compare) { IsComposite = true };

        RedisReply Compare(KeyCall[] done)
        {
            HasChanged |= (done[^1].Reply as RedisReply.Status)?.Text != _version;
            return plan.Reply();
        }
    }

    private static async ValueTask<RedisReply?> WatchAsync(RedisConnection client, Arguments args)
    {
        if (client.Transaction is not null) throw new RedisCommandException("ERR WATCH inside MULTI is not allowed");
        var names = args.Rest();

        // A client that repeats a failed WATCH may not send UNWATCH first.
        if (client.Watched is { MayStartAgain: true }) client.Watched = null;
        var watched = client.Watched ??= new WatchedKey(client.Bucket, names[0]);
        try
        {
            watched.RequireOnly(client.Bucket, names.Select(KeyCall.KeyOf));
            watched._version ??= ((RedisReply.Status)await client.RunAsync(CommandPlan.Of(new KeyCall(KeyVersion.Read, names[0])))).Text;
            return RedisReply.Ok;
        }
        catch (RedisCommandException error)
        {
            (watched.Error, watched.MayStartAgain) = (error.Message, watched._version is null && !client.HasMoreInput);
            watched._hasOtherKeys = names.Length > 1;
            throw;
        }
    }

    private static RedisReply Unwatch(RedisConnection client)
    {
        client.Watched = null;
        return RedisReply.Ok;
    }
}
