using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>What a client's command does to each of its keys, and how their replies make its reply.</summary>
internal sealed class CommandPlan(KeyCall[] calls, Func<KeyCall[], RedisReply> combine)
{
    private const string TryAgain = "TRYAGAIN ";

    public KeyCall[] Calls => calls;

    public Access Access => Array.TrueForAll(calls, call => call.Use == KeyUse.Read) ? Access.Read : Access.Write;

    public bool HasSeveralKeys => Array.Exists(calls, call => call.Key != calls[0].Key);

    /// <summary>True if it is a script or made of other plans, whose errors already say what may have changed.</summary>
    public bool IsComposite { get; init; }

    /// <summary>Where its call is counted; null if it is only a step of a command, or a refusal.</summary>
    public CommandTotals? Totals { get; set; }

    public static CommandPlan Of(RedisReply reply) => new([], _ => reply);

    public static CommandPlan Of(KeyCall call) => new([call], static one => one[0].Reply);

    public static CommandPlan Of(KeyPlan plan) =>
        new([.. plan.Steps.Select(step => new KeyCall(step))], calls => plan.Combine(Array.ConvertAll(calls, call => call.Reply)));

    /// <summary>A plan that fails if any call fails.</summary>
    public static CommandPlan Of<T>(IEnumerable<KeyCall> calls, Func<IEnumerable<T>, RedisReply> combine)
        where T : RedisReply =>
        new([.. calls], all => Array.Find(all, call => call.Reply is RedisReply.Failure)?.Reply ?? combine(all.Select(call => (T)call.Reply)));

    /// <summary>Counts the refusal of a reply that is too large.</summary>
    public static string TooLarge()
    {
        RedisLimits.Count("bytes in a reply");
        return $"ERR The reply exceeds {RedisLimits.ReplyBytesMax} bytes. Read fewer keys.";
    }

    /// <summary>After TRYAGAIN for its first command, go-redis repeats a whole pipeline, also the commands that took effect.</summary>
    public static RedisReply WithoutRetry(RedisReply reply) =>
        reply is RedisReply.Failure { Text: var text } && text.StartsWith(TryAgain, StringComparison.Ordinal)
            ? new RedisReply.Failure($"UNAVAILABLE {text[TryAgain.Length..]}")
            : reply;

    public RedisReply Reply()
    {
        // A client may repeat a command after TRYAGAIN, which promises that nothing was changed.
        var reply = combine(calls);
        if (reply is RedisReply.Failure failure && !IsComposite && Access == Access.Write
            && Array.Exists(calls, call => call.Key != calls[0].Key || call.Reply is not RedisReply.Failure))
            return new RedisReply.Failure($"ERR Some of the keys may have changed. One of them failed: {failure.Text}");
        return reply.Size <= RedisLimits.ReplyBytesMax || Access == Access.Write ? reply : new RedisReply.Failure(TooLarge());
    }
}
