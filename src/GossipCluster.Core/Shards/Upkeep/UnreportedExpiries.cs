using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Upkeep;

/// <summary>The expiries that one replica has found and not reported.</summary>
/// <remarks>
/// The first reachable primary reports them. It catches up with the others before, because it may have missed a renewal or a delete.
/// The others keep theirs for a while, in case that primary turns out to be dead.
/// </remarks>
internal sealed class UnreportedExpiries(ShardContext shard, HostedReplica hosted)
{
    private const int CountMax = 2000;

    // After this patience, a majority is enough. A primary that reads its disk is reachable, but does not answer.
    private static readonly RoundTerms Terms = new()
    {
        ResendAfter = TimeSpan.FromMilliseconds(100),
        BacksOff = true,
        Patience = TimeSpan.FromMilliseconds(500),
    };

    private readonly Queue<FoundExpiry> _waiting = new();
    private Round? _round;
    private ulong _call;

    // So many of the waiting expiries were found before the round began.
    private int _askedCount;

    public bool IsFull => _waiting.Count >= CountMax;

    public bool IsAsking => _round is not null;

    /// <summary>Null if none waits.</summary>
    public long? FirstFoundAt => _waiting.TryPeek(out var first) ? first.FoundAt : null;

    public bool IsReporter => hosted.Protocol.Role.Primaries.FirstOrDefault(shard.Reaches) == shard.Self && IsMajority(shard.Reaches);

    public void Add(IEnumerable<FoundExpiry> found)
    {
        foreach (var expiry in found) _waiting.Enqueue(expiry);
    }

    public void Receive(NodeName from, CoordinationMessage.BarrierReply reply)
    {
        if (reply.Call == _call && _round?.Receive(from, reply.Clock) == true) Continue();
    }

    public void Continue()
    {
        var isReporter = IsReporter;
        DropOldest(isReporter ? int.MaxValue : CountMax);
        if (!isReporter || _askedCount == 0) _round = null;

        while (isReporter && _waiting.Count > 0)
        {
            _round ??= BeginRound();
            _round.Continue();
            var isCaughtUp = (_round.IsWon || _round.IsOverdue) && IsMajority(_round.Counts);
            if (!shard.Rules.MayReportExpiries(isCaughtUp)) return;

            ReportAsked();
            _round = null;
        }
    }

    /// <summary>This node counts too.</summary>
    private bool IsMajority(Func<NodeName, bool> counts)
    {
        var others = hosted.Protocol.Role.LocalPrimaries;
        return 2 * (1 + others.Count(counts)) > 1 + others.Count;
    }

    private void DropOldest(int keptMax)
    {
        var keptFrom = hosted.Replica.Now() - KeyEnds.ReportTime;
        while (_waiting.Count > keptMax || FirstFoundAt < keptFrom)
        {
            _waiting.Dequeue();
            _askedCount = Math.Max(0, _askedCount - 1);
        }
    }

    private Round BeginRound()
    {
        _askedCount = _waiting.Count;
        _call = shard.NextNumber();
        var question = new CoordinationMessage.BarrierRequest(_call, shard.View.Ring.Version);
        var peers = hosted.Protocol.Watermarks.OtherPrimaries;
        return new Round(shard, peers, Terms with { FetchesInto = hosted }, peer => shard.Effects.Send(peer, hosted.Address, question));
    }

    /// <summary>A key that has got another end meanwhile is found again at that time.</summary>
    private void ReportAsked()
    {
        var replica = hosted.Replica;
        var now = replica.Now();
        for (; _askedCount > 0; _askedCount--)
        {
            var found = _waiting.Dequeue();
            var expiry = replica.Cleanup.Ends.ExpiryOf(found.Key, replica.Durable.TreeOf(found.Key), now);
            if (expiry?.Moment == found.End) replica.Cleanup.Ends.Report(expiry);
        }
    }
}
