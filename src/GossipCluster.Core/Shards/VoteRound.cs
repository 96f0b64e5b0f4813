using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards;

/// <summary>Brings one request of a holder to a majority of the voters. The holder's own vote is always among them.</summary>
internal sealed class VoteRound(ShardContext shard, HostedReplica hosted, Electorate voters, VoteRequest request)
{
    // A slow rate for network and disk. Repeating a large proposal sooner would only delay the first copy.
    private const double BytesPerSecondMin = 2 << 20;

    private static readonly TimeSpan ResendAfterMin = TimeSpan.FromMilliseconds(50);

    // Changes that a voter has reported may have been lost with its disk.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly TimeSpan _startedAt = shard.Now;
    private readonly TimeSpan _transferTime = TimeSpan.FromSeconds(BytesOf(request, hosted) / BytesPerSecondMin);
    private readonly Dictionary<NodeName, Vote> _votes = [];
    private Dictionary<NodeName, RefusalReason>? _refusals;
    private TimeSpan? _sendAt;

    public VoteRequest Request => request;

    /// <summary>The voters to ask at first; null for all. The others are asked if these do not answer soon.</summary>
    public ICollection<NodeName>? Preferred { get; init; }

    public ICollection<NodeName> Answered => _votes.Keys;

    /// <summary>The votes that count.</summary>
    public IEnumerable<Vote> Votes => _votes.Values.Where(Counts);

    public bool IsWon => _votes.ContainsKey(shard.Self) && Votes.Count() >= shard.Rules.Deciding.VotesNeeded(request, voters.Majority);

    /// <summary>Why the round cannot be won; null while it can.</summary>
    public RefusalReason? Failure =>
        _refusals is not null && (_refusals.ContainsKey(shard.Self) || voters.Reachable.Except(_refusals.Keys).Count() < voters.Majority)
            ? _refusals.Values.MinBy(RunningDecision.SeverityOf)
            : shard.Now >= _startedAt + Patience + _transferTime ? RefusalReason.Busy : null;

    public void Receive(NodeName from, Vote vote) => _votes.TryAdd(from, vote);

    public void Refused(NodeName from, RefusalReason reason) => (_refusals ??= [])[from] = reason;

    /// <summary>Asks the voters that have not answered, and fetches what the others have. The pauses grow.</summary>
    /// <remarks>The own voter is asked once and first, so a node that has lost its vote with its disk finds it here.</remarks>
    public void SendDue()
    {
        if (shard.Now < _sendAt) return;
        var only = _sendAt is null ? Preferred : null;
        if (_sendAt is null) shard.Send(shard.Self, hosted.Address, request);
        _sendAt = shard.Now + ResendAfterMin + _transferTime + ((shard.Now - _startedAt) / 2);

        foreach (var node in voters.Nodes)
        {
            if (node == shard.Self || !shard.Reachable.Contains(node) || only?.Contains(node) == false) continue;
            if (!_votes.TryGetValue(node, out var vote)) shard.Send(node, hosted.Address, request);
            else if (!Counts(vote)) hosted.Pull(node);
        }
    }

    /// <summary>The size of the proposal that travels. In a takeover, the voters probably answer with the same slot as the own.</summary>
    private static long BytesOf(VoteRequest request, HostedReplica hosted) =>
        (request.Step == VoteStep.TakeOver ? hosted.Replica.Ballots.Of(request.Ballot.Type) : request.Ballot)?.Slot?.Records
            .Sum(record => (long)record.Bytes.Length) ?? 0;

    private bool Counts(Vote vote) =>
        request.Step >= VoteStep.Propose || shard.Rules.Deciding.CountsClock(request.Step, hosted.Replica.HasAll(vote.Clock));
}
