using GossipCluster.Redis;
using GossipCluster.Redis.Tracking;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis.Tracking;

/// <summary>Writes the invalidations of a client to its own connection, or to that of its REDIRECT.</summary>
internal sealed class InvalidationSender(RedisConnection client)
{
    private static readonly RedisReply[] Push = [Of("invalidate")];
    private static readonly RedisReply[] Message = [Of("message"), Of("__redis__:invalidate")];

    /// <summary>True if an invalidation could not be redirected.</summary>
    public bool IsBroken { get; set; }

    /// <summary>Another token must neither learn the names of keys, nor get messages that it has not asked for.</summary>
    public static bool MayRedirect(RedisConnection from, RedisConnection to) => to.Caller is { } caller && caller.Id == from.Caller?.Id;

    /// <summary>Returns the output that must be flushed.</summary>
    public ReplyBuffer Add(Invalidation invalidation, TrackingOptions options)
    {
        var target = options.Redirect == 0 ? client : client.Server.Clients.GetValueOrDefault(options.Redirect);
        if (target is null || target.Output.IsClosed || !MayRedirect(client, target)) return Break(options.Redirect);

        var output = target.Output;
        using (output.AddTogether())
        {
            // In RESP2, only a subscriber can tell a message from a reply.
            if (!output.IsResp3 && (options.Redirect == 0 || target.SubscriptionCount == 0)) return output;

            foreach (var names in NamesOf(invalidation, options.Broadcasts))
            {
                // Without prefixes, each invalidation follows a read of the client. So it has the limits of a reply.
                var push = Many([.. output.IsResp3 ? Push : Message, names], ReplyShape.Push);
                if (options is { Broadcasts: false, Redirect: 0 }) output.Add(push);
                else output.AddMessage(push, shared: null);
            }
        }

        return output;
    }

    /// <summary>Sends what was added. A client that does not read is disconnected, and then empties its cache.</summary>
    public void Flush(ReplyBuffer output)
    {
        output.Flush();
        client.Server.Memory.LimitMessages();

        // Replies alone can fill the output, and one more can follow.
        if (output.IsClosed || output.Bytes <= RedisLimits.OutputBytesMax + RedisLimits.ReplyBytesMax) return;

        RedisLimits.Count(RedisLimits.SlowSubscriber);
        output.Abort();
    }

    /// <summary>As in Redis, a message has several names only for a client with prefixes.</summary>
    private static IEnumerable<RedisReply> NamesOf(Invalidation invalidation, bool areJoined)
    {
        if (invalidation.Keys is not { } keys) return [Nil];

        var names = keys.Select(key => new Bulk(TrackedPrefixes.NameOf(key)));
        return areJoined ? [Many(names)] : names.Select(name => Many([name]));
    }

    private ReplyBuffer Break(long redirect)
    {
        IsBroken = true;
        var push = Many([Of("tracking-redir-broken"), Of(redirect)], ReplyShape.Push);
        if (client.Output.IsResp3) client.Output.AddMessage(push, shared: null);
        return client.Output;
    }
}
