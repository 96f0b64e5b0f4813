using System.Diagnostics;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>A question to an atomic bucket. Its proposer answers for one moment, which a majority confirms.</summary>
/// <param name="Bucket">The key from <see cref="Key.OfAtomicBucket"/>.</param>
/// <param name="Question">An operation that only reads.</param>
/// <param name="N">The bucket type's n_val.</param>
/// <param name="Timeout">The longest that the client waits.</param>
public sealed record DecidedRead(Key Bucket, OnBucket Question, int N, TimeSpan Timeout)
{
    /// <inheritdoc cref="ReadCommand.Source"/>
    public IRequestSource? Source { get; init; }

    /// <summary>The kernel has one path for all decisions. It proposes no change for this one.</summary>
    internal WriteCommand ToDecision()
    {
        if (!Question.OnlyReads) throw new InvalidOperationException($"{Question.GetType().Name} would change the bucket.");

        _ = WriteQuorum.TryResolve(N, QuorumParameters.None, QuorumProperties.Standard, [], out var majority);
        return new WriteCommand(Bucket, Question.Type!.Value, Question, majority)
        {
            Timeout = Timeout,
            TimeToLive = null,
            Deciding = Deciding.Always,
            Source = Source,
        };
    }

    internal static ReadReply ReplyOf(WriteReply decided) => decided switch
    {
        WriteReply.Written written => new ReadReply.Answered(written.Result),
        WriteReply.Refused refused => new ReadReply.Unsatisfied(refused.Error.Sentence),
        WriteReply.Unsatisfied unsatisfied => new ReadReply.Unsatisfied(unsatisfied.Sentence),
        WriteReply.Unavailable away => new ReadReply.Unavailable(away.Sentence, away.RetryAfter),
        _ => throw new UnreachableException($"No read for {decided}."),
    };
}
