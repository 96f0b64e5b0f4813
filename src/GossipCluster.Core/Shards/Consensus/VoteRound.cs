using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Rounds;
using GossipCluster.Core.Shards.Voters;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>Where votes are counted: brings one request of a proposer to a majority of the acceptors, including the own one.</summary>
internal sealed class VoteRound : IRoundReplica
{
    // Slow rates for network and disk, and for joining. Repeating a large proposal sooner would only delay the first copy.
    private const double BytesPerSecondMin = 2 << 20;
    private const double ItemsPerSecondMin = 20_000;

    private static readonly TimeSpan ResendAfterMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LargeFrom = TimeSpan.FromSeconds(1);

    // Changes that an acceptor has reported may have been lost with its disk.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly ConsensusParts _parts;
    private readonly HostedReplica _hosted;
    private readonly Electorate _acceptors;
    private readonly JointQuorum? _joint;
    private readonly Round _others;
    private readonly Dictionary<NodeName, Vote> _votes = [];
    private Dictionary<NodeName, RefusalReason>? _refusals;
    private EarlyDraft? _early;

    /// <param name="parts">The parts of the shard.</param>
    /// <param name="hosted">The replica.</param>
    /// <param name="acceptors">The acceptors.</param>
    /// <param name="request">The request.</param>
    /// <param name="preferred">The acceptors to ask at first; null for all. The others are asked if these do not answer soon.</param>
    /// <param name="early">For a barrier: the draft that travels with it. For an accept: the draft that its carrier is storing.</param>
    public VoteRound(
        ConsensusParts parts, HostedReplica hosted, Electorate acceptors, VoteRequest request, NodeName[]? preferred, EarlyDraft? early)
    {
        _early = early;
        _parts = parts;
        _hosted = hosted;
        _acceptors = acceptors;
        _joint = acceptors.Joint;
        Request = request;

        var shard = parts.Shard;
        var transferTime = TransferTimeOf(early?.Request ?? request, hosted);
        IsLarge = transferTime >= LargeFrom;
        var terms = new RoundTerms
        {
            Needed = _joint is not null ? null : parts.Rules.VotesNeeded(request, acceptors.Majority) - 1,
            HedgeAfter = preferred is null ? TimeSpan.Zero : ResendAfterMin + transferTime,
            ResendAfter = ResendAfterMin + transferTime,
            BacksOff = true,
            Patience = Patience + transferTime,
            FetchesInto = request.Step is VoteStep.Prepare or VoteStep.Barrier ? this : null,
        };
        var others = (preferred ?? []).Union(_joint?.Nodes ?? acceptors.Nodes).Where(node => node != shard.Self);
        _others = new Round(shard, others, terms, Ask);
    }

    public VoteRequest Request { get; }

    /// <summary>True if the size of the proposal can explain a long round.</summary>
    public bool IsLarge { get; }

    /// <summary>The other acceptors that have voted, the fastest first.</summary>
    public NodeName[] Fastest => [.. _others.Answered];

    /// <summary>The votes that count.</summary>
    public IEnumerable<Vote> Votes => _votes.Where(vote => Counts(vote.Key)).Select(vote => vote.Value);

    /// <summary>The votes of other nodes that count.</summary>
    public IEnumerable<Vote> OtherVotes => _votes.Where(vote => _others.Counts(vote.Key)).Select(vote => vote.Value);

    public bool IsWon => Counts(Self) && (_joint?.IsMetBy(Counts) ?? _others.IsWon);

    /// <summary>Why the round cannot be won; null while it can.</summary>
    public RefusalReason? Failure
    {
        get
        {
            if (_refusals is { } refusals && IsLostBy(refusals)) return refusals.Values.MinBy(Refusals.SeverityOf);
            return _others.IsOverdue ? RefusalReason.Busy : null;
        }
    }

    private NodeName Self => _parts.Shard.Self;

    /// <summary>The own acceptor is asked once and first, so a node that has lost its vote with its disk finds it here.</summary>
    public void Begin()
    {
        _parts.Shard.Send(Self, _hosted.Address, Request);
        _others.Continue();
    }

    /// <summary>Asks the acceptors that have not answered, and fetches what the others have, if it is time for that.</summary>
    public void Continue() => _others.Continue();

    /// <summary>The first vote of a node, whether it counts or not; null if there is none.</summary>
    public Vote? VoteOf(NodeName node) => _votes.GetValueOrDefault(node);

    public void Receive(NodeName from, Vote vote)
    {
        _votes.TryAdd(from, vote);
        _others.Receive(from, vote.Clock);
    }

    public void Refused(NodeName from, RefusalReason reason)
    {
        _refusals ??= [];
        _refusals[from] = reason;
        if (reason == RefusalReason.NotSynced) _others.AskSoon();
    }

    bool IRoundReplica.HasAll(DotSet clock) => _parts.Rules.CountsClock(Request.Step, _hosted.HasAll(clock));

    void IRoundReplica.Pull(NodeName peer) => _hosted.Pull(peer);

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
        if (node != _early?.Carrier) _parts.Shard.Send(node, _hosted.Address, Request);
        else if (Request.Step == VoteStep.Barrier) _parts.Shard.Send(node, _hosted.Address, _early.Request);
        else _early = null; // The carrier is asked only if its vote is lost.
    }

    private bool Counts(NodeName node) => node == Self ? _votes.ContainsKey(node) : _others.Counts(node);

    private bool IsLostBy(Dictionary<NodeName, RefusalReason> refusals) =>
        refusals.ContainsKey(Self) || !_acceptors.IsMetBy(node => _parts.Shard.Reaches(node) && !refusals.ContainsKey(node));
}
