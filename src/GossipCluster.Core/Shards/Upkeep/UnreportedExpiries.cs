using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Upkeep;

/// <summary>The expiries that one replica has found and not reported.</summary>
/// <remarks>
/// The first reachable primary reports them. It catches up with the others before, because it may have missed a renewal or a delete.
/// The others keep theirs until they hear the report. If none comes, for whatever reason, they take over one after the other.
/// </remarks>
internal sealed class UnreportedExpiries(ShardContext shard, HostedReplica hosted)
{
    private const int CountMax = 2000;
    private const long MillisecondsPerRank = 5000;

    // Later primaries share this rank, so that their turn comes within the report time.
    private const int RankMax = 4;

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
    private long _ringVersion;

    // When the oldest awaited expiry was found, even if a full queue has dropped it since.
    private long? _awaitedSince;

    // So many of the waiting expiries were found before the round began.
    private int _askedCount;

    // So many did not fit into the queue since another node's last report. They can be lost if this node has to take over.
    private int _overflowCount;

    public bool IsFull => _waiting.Count >= CountMax;

    public bool IsAsking => _round is not null;

    /// <summary>Null if none waits.</summary>
    public long? FirstFoundAt => _waiting.TryPeek(out var first) ? first.FoundAt : null;

    public bool CanReport => hosted.Protocol.IsPrimary && IsMajority(shard.Reaches);

    public bool IsReporter => CanReport && WaitedMilliseconds >= Math.Min(Rank, RankMax) * MillisecondsPerRank;

    private long WaitedMilliseconds => _awaitedSince is { } since ? Math.Max(0, hosted.Replica.Now() - since) : 0;

    private int Rank => hosted.Protocol.Role.Primaries
        .TakeWhile(node => node != shard.Self)
        .Count(shard.Reaches);

    private IKeyEventSink Sink => hosted.Replica.Cleanup.Ends.Sink!;

    public void Add(IEnumerable<FoundExpiry> found)
    {
        foreach (var expiry in found) _waiting.Enqueue(expiry);
    }

    /// <summary>The clock of a peer that is behind proves nothing. The round asks that peer again.</summary>
    public void Receive(NodeName from, CoordinationMessage.BarrierReply reply)
    {
        if (reply.Call == _call && !reply.Behind && _round?.Receive(from, reply.Clock) == true) Continue();
    }

    public void Continue()
    {
        DropFinished();
        _awaitedSince ??= FirstFoundAt;
        var isReporter = IsReporter;
        if (isReporter) CountOverflow();
        else DropOverflow();

        if (!isReporter || _askedCount == 0 || _ringVersion != shard.View.Ring.Version) _round = null;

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

    /// <summary>This node counts too, if it is up to date.</summary>
    private bool IsMajority(Func<NodeName, bool> counts)
    {
        var others = hosted.Protocol.Role.LocalPrimaries;
        var own = hosted.Protocol.Role.IsUpToDate ? 1 : 0;
        return 2 * (own + others.Count(counts)) > 1 + others.Count;
    }

    private void DropFinished()
    {
        var keptFrom = hosted.Replica.Now() - KeyEnds.ReportTime;
        while (FirstFoundAt < keptFrom)
        {
            if (!NeedsReport(TakeFirst())) continue;

            Sink.CountDropped();
            CountOverflow();
        }

        while (_waiting.TryPeek(out var first) && (!Sink.Awaits(first.Event) || hosted.Replica.Durable.EntryOf(first.Key).IsEmpty))
        {
            TakeFirst();
            _awaitedSince = null;
            _overflowCount = 0;
        }
    }

    private void DropOverflow()
    {
        while (_waiting.Count > CountMax)
        {
            if (Sink.Awaits(TakeFirst().Event)) _overflowCount++;
        }
    }

    private void CountOverflow()
    {
        for (; _overflowCount > 0; _overflowCount--) Sink.CountDropped();
    }

    private FoundExpiry TakeFirst()
    {
        _askedCount = Math.Max(0, _askedCount - 1);
        return _waiting.Dequeue();
    }

    private Round BeginRound()
    {
        _askedCount = _waiting.Count;
        _call = shard.NextNumber();
        _ringVersion = shard.View.Ring.Version;
        var question = new CoordinationMessage.BarrierRequest(_call, _ringVersion);
        var peers = hosted.Protocol.Watermarks.OtherPrimaries;
        return new Round(shard, peers, Terms with { FetchesInto = hosted }, peer => shard.Effects.Send(peer, hosted.Address, question));
    }

    private void ReportAsked()
    {
        while (_askedCount > 0)
        {
            var found = TakeFirst();
            if (NeedsReport(found)) Sink.Report([found.Event]);
        }
    }

    /// <summary>A key that has got another end meanwhile is found again at that time.</summary>
    private bool NeedsReport(FoundExpiry found)
    {
        var replica = hosted.Replica;
        return Sink.Awaits(found.Event)
            && replica.Cleanup.Ends.ExpiryOf(found.Key, replica.Durable.TreeOf(found.Key), replica.Now())?.Moment == found.Event.Moment;
    }
}
