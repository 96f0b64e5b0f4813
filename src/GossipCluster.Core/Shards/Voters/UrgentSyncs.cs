using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>Starts the syncs for which a decision or a sale waits. They ignore the schedule and the repair budget.</summary>
internal sealed class UrgentSyncs(VoterReplica replica, VoterRecovery recovery, PlainWrites plainWrites)
{
    public void Start(GroupView view, VoterRole role)
    {
        switch (role)
        {
            case VoterRole.Learner when HasNoAbleLeader(view):
            case VoterRole.Waiting when IsNewDiskNeeded(view):
                plainWrites.HastenCopy();
                break;

            case VoterRole.Voter or VoterRole.FormerPrimary when !recovery.IsDone:
                recovery.FetchChanges();
                break;

            case VoterRole.Voter when !view.IsSettled:
                if (plainWrites.AwaitsPast(view)) plainWrites.FetchPast(view);
                plainWrites.FetchInRing();
                break;

            case VoterRole.Voter when !plainWrites.HasCompleted():
                plainWrites.FetchInRing();
                if (IsVoteNeeded(view)) plainWrites.HastenCopy();
                break;

            default:
                break;
        }
    }

    private bool HasNoAbleLeader(GroupView view) => view.Leaders.All(node => replica.ReadinessOf(node) is { MayLead: false });

    private bool IsVoteNeeded(GroupView view) =>
        view.Configuration.Names.Count(node => node != replica.Self && view.MayVote(node)) < view.Configuration.Majority;

    /// <summary>True for a primary that is named with another disk, if the old voters cannot win a round without it.</summary>
    private bool IsNewDiskNeeded(GroupView view)
    {
        var hasOtherDisk = view.LacksPlace && view.IsNamed(replica.Self);
        var oldVotersGoOn = view is { IsSettled: false, Group.IsSealed: false, HasMajority: true } && view.Leaders.Any();
        return hasOtherDisk && oldVotersGoOn && !HasMajorityWithoutSelf(view.Primaries);
    }

    private bool HasMajorityWithoutSelf(NodeName[] primaries)
    {
        var others = primaries.Where(node => node != replica.Self && replica.Reaches(node));
        return others.Count(node => replica.ReadinessOf(node) is not { MayLead: false }) > primaries.Length / 2;
    }
}
