using Record = GossipCluster.Core.Data.Items.Record;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests;

/// <summary>The rules of one replica, with one broken if the run asks for it.</summary>
internal sealed class SimReplicaRules(Simulation world, SimNode node, Replica own) : ReplicaRules
{
    public override bool AcceptsData(ReplicaRole role) =>
        base.AcceptsData(role) || (world.Mutant == Mutant.AnyView && !own.HasPending) || (world.Mutant == Mutant.RepairsFallbacks && node.IsReceivingRepair);

    public override bool MayRemove(ReplicaRole role) => world.Mutant switch
    {
        Mutant.UnsyncedRemoves => role.IsPrimary,
        Mutant.FallbackRemoves => role.HasSynced || !role.IsPrimary,
        _ => base.MayRemove(role),
    };

    public override int UpToDateNeeded(int otherPrimaries) => world.Mutant == Mutant.SecondHandUpToDate ? 1 : base.UpToDateNeeded(otherPrimaries);

    public override bool Vouches(bool isLocal) => isLocal || world.Mutant == Mutant.RemoteVouches;

    public override bool MayBeOnlyHere(bool isOwn) => base.MayBeOnlyHere(isOwn) && world.Mutant != Mutant.OwnIsElsewhere;

    public override DotSet MayBeEarlyCopies(DeltaLog log) => world.Mutant switch
    {
        Mutant.EarlyIsElsewhere => DotSet.Empty,
        Mutant.OwnIsElsewhere => base.MayBeEarlyCopies(log).Without(own.Self),
        _ => base.MayBeEarlyCopies(log),
    };

    public override bool MayDelete(bool isVoter) =>
        base.MayDelete(isVoter) || world.Plan.Deciding == Decisions.DecidingMutant.VoterEmptiedEarly;

    public override bool MayCompact(bool allAgree) => world.Mutant == Mutant.CompactedUnasked || base.MayCompact(allAgree);

    public override bool MaySettle(bool hasAll) => world.Mutant == Mutant.SettledUnasked || base.MaySettle(hasAll);

    public override bool SpeaksForEarlierProcesses(TimeSpan uptimeAtRoundStart, TimeSpan messageLifetimeMax) => world.Mutant switch
    {
        Mutant.SettledAcrossRestart => true,
        Mutant.SettledRightAfterRestart => base.SpeaksForEarlierProcesses(uptimeAtRoundStart, TimeSpan.Zero),
        _ => base.SpeaksForEarlierProcesses(uptimeAtRoundStart, messageLifetimeMax),
    };

    public override bool IsExpired(WriteId id, long refusedUpTo) => world.Mutant != Mutant.ExpiredAccepted && base.IsExpired(id, refusedUpTo);

    public override bool Learn(Watermarks watermarks, Replica replica, NodeName from, Stamp stamp)
    {
        if (world.Mutant == Mutant.AnyView) return watermarks.Learn(from, stamp.Clock, watermarks.RingVersion, isPrimary: true);
        if (!base.Learn(watermarks, replica, from, stamp)) return false;
        if (world.Mutant == Mutant.EmptiedOnW && !watermarks.IsPrimary
            && watermarks.CountHaving(replica.Clock, watermarks.OtherPrimaries) >= world.Plan.W)
        {
            foreach (var other in watermarks.OtherPrimaries) watermarks.Learn(other, replica.Clock, watermarks.RingVersion, isPrimary: true);
        }

        return true;
    }

    public override bool TryPast(Replica replica, Delta delta, DotSet known, List<Record> past, PastLimit? limit) =>
        world.Mutant == Mutant.NoPast || base.TryPast(replica, delta, known, past, limit) || world.Mutant == Mutant.PastUnsure;

    public override bool TryPast(Replica replica, Key key, DotSet known, List<Record> past, PastLimit? limit) =>
        world.Mutant == Mutant.NoPast || base.TryPast(replica, key, known, past, limit) || world.Mutant == Mutant.PastUnsure;

    public override bool RetiresId(bool hasSentDots) => base.RetiresId(hasSentDots) && world.Mutant != Mutant.KeptIdAfterRefusal;

    public override Record? RepairOf(Replica replica, Key key, DotSet peerClock)
    {
        var tree = replica.Durable.TreeOf(key);
        switch (world.Mutant)
        {
            case Mutant.RepairNone:
                return State(replica.Clock, DotSet.Empty, DotSet.Empty);
            case Mutant.RepairLive:
                return State(replica.Clock, DotSet.Empty, LiveDots(replica, tree));
            case Mutant.RepairLog:
                return State(
                    replica.Clock, DotSet.Empty, LiveDots(replica, tree).Union(replica.Durable.LoggedDotsOf(key)).Except(peerClock));
            case Mutant.RepairBasis when base.RepairOf(replica, key, peerClock) is not null:
                return State(replica.Clock, DotSet.Empty, replica.Durable.LoggedDotsOf(key).Except(peerClock));
            case Mutant.RepairAdds when base.RepairOf(replica, key, peerClock) is not null:
                var dots = replica.Durable.LoggedDotsOf(key).Except(peerClock);
                return State(LiveDots(replica, tree).Union(dots), peerClock, dots);
            default:
                return base.RepairOf(replica, key, peerClock);
        }

        Record State(DotSet clock, DotSet basis, DotSet dots)
        {
            var states = new KeyStates.Builder(replica.Table, clock, basis);
            states.Add(key, tree, dots);
            return states.Build();
        }
    }

    public override long PassedUpTo(long ofAllMembers) => world.Mutant == Mutant.ExpiredByOwnClock ? own.Now() : ofAllMembers;

    public override Func<DotSet, DotSet>? BreakCover => world.Mutant switch
    {
        Mutant.CoversOnlyItsWrite => dots => dots.Except(own.Pending.Clock.ToSet()),
        Mutant.CoversLaterWrites => WithNextDots,
        _ => base.BreakCover,
    };

    // The transfer keeps its number, but its content is the current state of the replica.
    public override FrozenReplica StateToSend(Replica replica, FrozenReplica frozen) => world.Mutant is Mutant.StreamEnd or Mutant.StreamStart
        ? new FrozenReplica(frozen.Transfer, world.Mutant == Mutant.StreamStart ? frozen.Clock : replica.Clock, replica.Table,
        replica.Durable.Keys.Freeze(), new KeyPieces(KeyBytesMax: long.MaxValue, PieceBytes: long.MaxValue), [])
        : base.StateToSend(replica, frozen);

    private static DotSet WithNextDots(DotSet dots)
    {
        var more = dots.ToBuilder();
        foreach (var range in dots) more.Add(range.Replica, range.Last + 1, range.Last + 100);
        return more.ToSet();
    }

    private static DotSet LiveDots(Replica replica, ItemTree tree)
    {
        var dots = new DotSet.Builder();
        foreach (ref readonly var item in tree) dots.Add(replica.Table[item.Slot], item.Counter, item.Counter);
        return dots.ToSet();
    }
}
