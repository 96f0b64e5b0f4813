using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Voters;

namespace GossipCluster.Core.Shards.Limits;

/// <summary>Says on which terms a primary may use rights to limits, and whether it may ask for rights or confirm them.</summary>
/// <remarks>
/// A majority knows the requests for rights, but not every sale. So until its <see cref="Census"/> has ended, a primary must assume that
/// all rights of earlier rings were used. After a start, it assumes the same of its own rights, because its disk may be an old copy, and
/// sells from a new account. After the census, it merges its two accounts, and the unused rights of earlier rings become free stock. A
/// census takes two requests to each member.
/// </remarks>
internal sealed class Tenures(ShardContext shard, Census census, Voting voting) : ShardPart
{
    // The suffix of the accounts that each primary opens before its first census.
    private readonly Dictionary<HostedReplica, string> _suffixes = [];

    /// <summary>False while a member is away, so that rights from earlier rings and starts stay out of reach.</summary>
    public bool MayFreeRights => census.CanFinish;

    /// <summary>Null if the replica may not use rights.</summary>
    public Tenure? Of(HostedReplica hosted)
    {
        if (census.RingOf(hosted) is { } ring) return new Tenure(ring);
        if (shard.IsProvisional || !hosted.Protocol.IsPrimary || !hosted.Protocol.Ids.HasIdentity) return null;

        var tenure = new Tenure(shard.View.Ring.Version) { IsBeforeCensus = true };
        if (shard.Rules.KnowsOwnSales(census.HasEverFinished(hosted))) return tenure;

        if (!_suffixes.ContainsKey(hosted)) _suffixes.Add(hosted, $".{shard.Random():x}");
        return tenure with { AccountSuffix = _suffixes[hosted] };
    }

    public VoterStanding StandingOf(HostedReplica hosted)
    {
        var ofVoters = voting.StandingOf(hosted, VoterGroup.Limits);
        if (Of(hosted) is not null || (!hosted.Protocol.IsPrimary && ofVoters != VoterStanding.Out)) return ofVoters;
        return census.CanFinish ? VoterStanding.CatchingUp : VoterStanding.Out;
    }

    /// <inheritdoc cref="LocalVoter.HastenSyncs"/>
    public void HastenSyncs(HostedReplica hosted) => voting.HastenSyncs(hosted, VoterGroup.Limits);

    /// <summary>Null unless the replica may ask for rights.</summary>
    public Tenure? OfVoter(HostedReplica hosted) => StandingOf(hosted) == VoterStanding.Votes ? Of(hosted) : null;

    /// <summary>What a confirmation of rights carries: the ring and the configuration. Null if the replica may not confirm.</summary>
    public long? ElectorateIdOf(HostedReplica hosted)
    {
        if (StandingOf(hosted) is not (VoterStanding.Votes or VoterStanding.Follows or VoterStanding.Learns)) return null;
        return shard.View.Ring.Version ^ voting.QuorumIdOf(hosted, VoterGroup.Limits);
    }

    /// <summary>A confirmation has named another ring or configuration.</summary>
    public void CompareWith(HostedReplica hosted, NodeName node) => voting.CompareWith(hosted, node);

    /// <summary>The nodes that must confirm rights, including this one.</summary>
    public JointQuorum QuorumOf(HostedReplica hosted) => voting.QuorumOf(hosted, VoterGroup.Limits);

    /// <summary>The voters that must all confirm rights if no majority can; null if nothing can stand for a majority.</summary>
    public NodeName[]? TieBreakersOf(HostedReplica hosted, Key key)
    {
        if (!voting.HasHomesOfVoters(hosted)) return null;
        var home = Homes.TieBreakersOf(shard.View, QuorumOf(hosted).Voters, key.Type);
        return home?.Contains(shard.Self) == true ? home : null;
    }

    /// <summary>Null before the census has ended.</summary>
    public EndedRights? EndedRightsOf(HostedReplica hosted) => census.ClockBeforeEnd(hosted) is { } clock
        ? new EndedRights(hosted.Replica.Resolve(clock), hosted.Protocol.Role.Primaries)
        : null;

    /// <summary>A former primary hands off its data, so it may lack its own accounts when it is a primary again.</summary>
    public override void ViewChanged(ShardView before)
    {
        foreach (var hosted in _suffixes.Keys.Where(hosted => !hosted.Protocol.IsPrimary).ToArray()) _suffixes.Remove(hosted);
    }
}
