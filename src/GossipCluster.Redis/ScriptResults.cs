using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis;

/// <summary>Carries each <see cref="Resp3Value"/> in the result of a script to the node of the client.</summary>
/// <remarks>It has no form on the wire. So it travels as <see cref="ReplyShape.Pairs"/>, which no script returns.</remarks>
public static class ScriptResults
{
    /// <summary>The result as it travels.</summary>
    public static RedisReply Wrap(RedisReply result) => Replace(result, reply =>
        reply is Resp3Value value ? new Aggregate([Of((int)value.Type), new Bulk(value.Bytes)], ReplyShape.Pairs) : null);

    /// <summary>The reverse of <see cref="Wrap"/>.</summary>
    public static RedisReply Unwrap(RedisReply result) => Replace(result, reply =>
        reply is Aggregate { Shape: ReplyShape.Pairs, Items: [Whole type, Bulk bulk] }
            ? new Resp3Value((Resp3Type)type.Value, bulk.Bytes)
            : null);

    /// <summary>Copies only the arrays in which something changes.</summary>
    private static RedisReply Replace(RedisReply reply, Func<RedisReply, RedisReply?> replacementOf)
    {
        if (replacementOf(reply) is { } replacement) return replacement;
        if (reply is not Aggregate many) return reply;

        RedisReply[]? changed = null;
        for (var i = 0; i < many.Items.Count; i++)
        {
            var item = Replace(many.Items[i], replacementOf);
            if (ReferenceEquals(item, many.Items[i])) continue;

            changed ??= [.. many.Items];
            changed[i] = item;
        }

        return changed is null ? reply : new Aggregate(changed, many.Shape);
    }
}
