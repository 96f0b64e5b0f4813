using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>Sends one request of a proposer, repeats it, fetches the changes that votes report, and says when to give up.</summary>
internal sealed class RequestSender
{
    // Slow rates for network and disk, and for joining. Repeating a large proposal sooner would only delay the first copy.
    private const double BytesPerSecondMin = 2 << 20;
    private const double ItemsPerSecondMin = 20_000;

    private static readonly TimeSpan ResendAfterMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LargeFrom = TimeSpan.FromSeconds(1);

    // Changes that an acceptor has reported may have been lost with its disk.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly ShardContext _shard;
    private readonly HostedReplica _hosted;
    private readonly JointQuorum _quorum;
    private readonly Round _others;
    private Dictionary<NodeName, RefusalReason>? _refusals;
    private EarlyDraft? _early;

    /// <param name="shard">The shard.</param>
    /// <param name="hosted">The replica.</param>
    /// <param name="acceptors">The acceptors.</param>
    /// <param name="ask">The request.</param>
    /// <param name="preferred">The acceptors to ask at first; null for all. The others are asked if these do not answer soon.</param>
    public RequestSender(ShardContext shard, HostedReplica hosted, Electorate acceptors, ProposerEffect.Ask ask, NodeName[]? preferred)
    {
        Invariant.Require(ask.Early?.Carrier != shard.Self, "the carrier of an early draft is another acceptor");
        _shard = shard;
        _hosted = hosted;
        _quorum = acceptors.Quorum;
        _early = ask.Early;
        Request = ask.Request;

        var transferTime = TransferTimeOf(_early?.Request ?? Request, hosted);
        IsLarge = transferTime >= LargeFrom;
        var terms = new RoundTerms
        {
            Needed = _quorum.IsJoint ? null : acceptors.Majority - 1,
            HedgeAfter = preferred is null ? TimeSpan.Zero : ResendAfterMin + transferTime,
            ResendAfter = ResendAfterMin + transferTime,
            BacksOff = true,
            Patience = Patience + transferTime,
            FetchesInto = Request.Step is VoteStep.Prepare or VoteStep.Barrier ? hosted : null,
        };
        var others = (preferred ?? []).Union(_quorum.Nodes).Where(node => node != shard.Self);
        _others = new Round(shard, others, terms, Ask);
    }

    public VoteRequest Request { get; }

    /// <summary>True if the size of the proposal can explain a long round.</summary>
    public bool IsLarge { get; }

    /// <summary>The other acceptors that have voted, the fastest first.</summary>
    public NodeName[] Fastest => [.. _others.Answered];

    /// <summary>Why the round cannot be won; null while it can.</summary>
    public RefusalReason? Failure
    {
        get
        {
            if (_refusals is { } refusals && IsLostBy(refusals)) return refusals.Values.MinBy(Refusals.SeverityOf);
            return _others.IsOverdue ? RefusalReason.Busy : null;
        }
    }

    /// <summary>The own acceptor is asked once and first, so a node that has lost its vote with its disk finds it here.</summary>
    public void Begin()
    {
        var early = _early;
        _shard.Send(_shard.Self, _hosted.Address, Request);
        _others.Continue();
        if (early is { Acceptance: { } vote }) Received(early.Carrier, vote);
    }

    /// <summary>Asks the acceptors that have not answered, and fetches what the others have, if it is time for that.</summary>
    public void Continue() => _others.Continue();

    public void Received(NodeName from, Vote vote) => _others.Receive(from, vote.Clock);

    public void Refused(NodeName from, RefusalReason reason)
    {
        _refusals ??= [];
        _refusals[from] = reason;
        if (reason == RefusalReason.NotSynced) _others.AskSoon();
    }

    /// <summary>The time for the proposal that travels. To a prepare, the acceptors probably answer with the own slot.</summary>
    private static TimeSpan TransferTimeOf(VoteRequest request, HostedReplica hosted)
    {
        var ballot = request.Step == VoteStep.Prepare ? hosted.Replica.Ballots.Of(request.Ballot.Type) : request.Ballot;
        if (ballot?.Slot is not { } proposal) return TimeSpan.Zero;

        var bytes = proposal.Records.Sum(record => (long)record.Bytes.Length);
        var joinedItems = request.Step == VoteStep.Commit ? proposal.Dots.Count : 0;
        return TimeSpan.FromSeconds((bytes / BytesPerSecondMin) + (joinedItems / ItemsPerSecondMin));
    }

    private void Ask(NodeName node)
    {
        if (node != _early?.Carrier) _shard.Send(node, _hosted.Address, Request);
        else if (Request.Step == VoteStep.Barrier) _shard.Send(node, _hosted.Address, _early.Request);
        else _early = null; // The carrier is asked only if its vote is lost.
    }

    private bool IsLostBy(Dictionary<NodeName, RefusalReason> refusals) =>
        refusals.ContainsKey(_shard.Self) || !_quorum.IsMetBy(node => _shard.Reaches(node) && !refusals.ContainsKey(node));
}
