using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests;

/// <summary>
/// For rules that random runs rarely need: the shortest sequence of events that needs the rule, and the error if the rule is broken.
/// </summary>
internal static partial class DirectedChains
{
    public static readonly IReadOnlyDictionary<Mutant, Chain> All = new Dictionary<Mutant, Chain>
    {
        [Mutant.SpeakFirst] = new(SpokenBeforeDurable, "was used twice"),
        [Mutant.NoPull] = new(RemoveWhereTheContextWasNotSeen, "was observed and removed"),
        [Mutant.KeptId] = new(CopyOfARunningDisk, "was used twice"),
        [Mutant.AnyView] = new(TwoRingsAtOdds, "is lost"),
        [Mutant.RepairLog] = new(RepairWithoutTheWholeLog, "its clock names"),
        [Mutant.RepairBasis] = new(RepairOfALostDisk, "does not name"),
        [Mutant.RepairAdds] = new(RepairOfARemove, "does not name"),
        [Mutant.StreamEnd] = new(mutant => WriteDuringATransfer(mutant, toSentKey: true), "its clock names"),
        [Mutant.StreamStart] = new(mutant => WriteDuringATransfer(mutant, toSentKey: false), "no quiescence"),
        [Mutant.NoPast] = new(mutant => RemoveThatBuildsOnAnUnheardWrite(mutant, logEntriesMax: 1000), "on which it may build"),
        [Mutant.PastUnsure] = new(mutant => RemoveThatBuildsOnAnUnheardWrite(mutant, logEntriesMax: 1), "on which it may build"),
        [Mutant.NothingToSend] = new(RemoveOfWhatIsRemovedUnheard, "on which it may build"),
        [Mutant.EmptiedOnW] = new(FallbackAfterTwoOfThree, "empties itself"),
        [Mutant.CompactedUnasked] = new(ShareSummedTwice, "the sum of the increments"),
        [Mutant.OwnIsElsewhere] = new(FallbackLacksAnUnheardWrite, "on which it may build"),
        [Mutant.UncountedCounts] = new(mutant => RemoveThatBuildsOnAnUnheardWrite(mutant, logEntriesMax: 1), "on which it may build"),
        [Mutant.UnsyncedRemoves] = new(DeleteAtAnEmptyDisk, "is deleted, but"),
        [Mutant.FallbackRemoves] = new(DeleteAtAFallback, "is deleted, but"),
        [Mutant.NoHedge] = new(WriteWithLatePrimaries, "late primaries cause an error"),
        [Mutant.Repeats] = new(IncrementWhoseCoordinatorIsLost, "is done twice"),
        [Mutant.FallbackIsEvidence] = new(ReadOfWhatALatePrimaryHas, "is not found, but"),
        [Mutant.BehindIsEvidence] = new(ReadOfWhatAFallbackHas, "is not found, but"),
        [Mutant.SecondHandUpToDate] = new(ReadWithANewcomer, "has missed"),
        [Mutant.AnyCopyIsAPrimarys] = new(ReadOfWhatAFormerPrimaryHas, "has missed"),
        [Mutant.AnyRingIsUpToDate] = new(ReadByAnOldRing, "has missed"),
        [Mutant.SlowIsGone] = new(ReadWithSlowPrimaries, "is reachable"),
        [Mutant.LateIsGone] = new(WriteWithSlowPrimaries, "is reachable"),
        [Mutant.SupersededForgotten] = new(AddThatArrivesAfterItsRemove, "its clock"),
        [Mutant.GateForever] = new(TokenOfALostDisk, "no node can serve"),
        [Mutant.NodesGiveNoIds] = new(AddWhoseFirstCoordinatorHangs, "was removed, but"),
        [Mutant.SettledUnasked] = new(RemoveOfAnAddThatAnotherNodeRepeated, "was removed, but"),
        [Mutant.SettledAcrossRestart] = new(AttemptThatEscapesARound, "was removed, but"),
        [Mutant.SettledRightAfterRestart] = new(mutant => AttemptThatOutlivesItsDisk(mutant, asksItself: false), "was removed, but"),
        [Mutant.EntersUnknown] = new(IncrementThatANewNodeRepeated, "the sum of the increments"),
        [Mutant.ExpiredAccepted] = new(AddThatIsRepeatedTooLate, "was removed, but"),
        [Mutant.FeedGapsIgnored] = new(ChangeThatAWatcherMissed, "but the watcher received"),
        [Mutant.FullQueueIsUnsynced] = new(WriteAtAFullQueue, "as if it had not"),
        [Mutant.OneChainForEachId] = new(IncrementsOfAnEmptiedFallback, "increments"),
        [Mutant.NewChainAfterReset] = new(IncrementBetweenTwoResets, "is 2 at"),
        [Mutant.PeerStarved] = new(WriteThatOnlyASyncCanSpread, "no quiescence"),
    };

    /// <summary>Only one node has a write, and no client asks for its key again.</summary>
    private static void WriteThatOnlyASyncCanSpread(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        world.Unheard(() => world.Add(world.Nodes[0], "p"));

        world.End();
    }

    /// <summary>The disk of the primary hangs before a record that needs a batch of its own, so new writes fill its queue. The fallback must not take over.</summary>
    private static void WriteAtAFullQueue(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 2, n: 1, deferredMax: 1);
        var (primary, fallback) = (world[0], world[1]);
        primary.DiskFault = DiskFault.Hangs;
        world.Increment(primary);
        primary.Run(0, protocol => protocol.Ids.Assume(protocol.Replica.Self));
        world.Increment(primary);

        var refused = world.IncrementBy(fallback);
        world.Settle();

        Assert.Equal(RefusalReason.Busy, Assert.IsType<WriteOutcome.NoCoordinator>(refused.Outcome).LastRefusal);
    }

    /// <summary>The first coordinator of an add hangs with the add on its disk. The second one does it too, and a client removes the element.</summary>
    private static void AddWhoseFirstCoordinatorHangs(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 4, n: 3);
        var (a, b, client) = (world[0], world[1], world[3]);
        var late = world.Hold<object>(from: a);
        var add = world.AddBy(client, "p");
        world.SettleUntil(() => add.Outcome is not null);
        Assert.IsType<WriteOutcome.Written>(add.Outcome);
        world.Remove(b, "p", world.Read(b));

        late.Release();
        world.End();
    }

    /// <summary>Two nodes have done one add, and do not know of each other. A client removes what one of them has, after the time for retries.</summary>
    private static void RemoveOfAnAddThatAnotherNodeRepeated(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        var (a, b) = (world[0], world[1]);
        ClientOp add = null!;
        world.Unheard(() => add = world.AddOnce(a, "p"));
        world.Unheard(() => world.AddOnce(b, "p", again: add));
        world.PassRetryWindow();
        world.TrySettle(a);

        world.Remove(a, "p", world.Read(a));
        world.End();
    }

    /// <summary>An add is removed. Then it is repeated, when nothing notes any more that it was done.</summary>
    private static void AddThatIsRepeatedTooLate(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        var (a, b) = (world[0], world[1]);
        var add = world.AddOnce(a, "p");
        world.PassRetryWindow();
        world.TrySettle(a);
        world.Remove(a, "p", world.Read(a));

        world.AddOnce(b, "p", again: add);
        world.End();
    }

    /// <summary>A delta is sent before it is durable. Its node crashes, finds nothing on disk, and uses the same dot again.</summary>
    private static void SpokenBeforeDurable(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 2, n: 2);
        var (a, b) = (world[0], world[1]);
        var delta = world.Hold<PeerMessage.Copies>(a, b);
        world.AddUnsettled(a, "p");
        world.SettleUntil(() => delta.Count == 1);
        world.Crash(a);
        world.Start(a);

        world.Add(a, "q");
        delta.Release();
        world.End();
    }

    /// <summary>A client removes what it saw at a, but sends the remove to b, which does not have it yet.</summary>
    private static void RemoveWhereTheContextWasNotSeen(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        var (a, b) = (world[0], world[1]);
        world.Unheard(() => world.Add(a, "p"), by: b);
        var token = world.Read(a);

        Assert.False(world.Remove(b, "p", token).IsRefused);
        world.End();
    }

    /// <summary>
    /// A copy of a running node's disk is restored while the node's later writes are still in transit, so that no other node knows about
    /// them yet.
    /// </summary>
    private static void CopyOfARunningDisk(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 2, n: 2);
        var a = world[0];
        world.Add(a, "p");
        world.CopyDisk(a);
        var late = world.Late(() => world.Add(a, "q"));
        world.PutCopyBack(a);
        world.Start(a);

        world.Add(a, "r");
        late.Deliver();
        world.End();
    }

    /// <summary>
    /// In a's ring, b is the primary; in b's ring, a is. Each has received the data from the other, and each deletes its own copy.
    /// </summary>
    private static void TwoRingsAtOdds(Mutant mutant)
    {
        // A primary would be a voter, and keep its data.
        var world = new Scenario(mutant, nodes: 3, n: 1);
        var (a, b) = (world[1], world[2]);
        world.Crash(world[0]);
        world.Add(a, "p");
        b.See(world.PreferredFromHereOn(a));
        a.See(world.PreferredFromHereOn(b));
        var word = world.Hold<PeerMessage.Know>(b, a);
        world.Offer(a, to: b);
        world.Offer(a, to: b);
        word.Release();
        world.Settle();

        world.End();
    }

    /// <summary>b lacks a remove, which a's log no longer contains, and an add, which it does.</summary>
    private static void RepairWithoutTheWholeLog(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 2, n: 2, logEntriesMax: 1);
        var (a, b) = (world[0], world[1]);
        world.Add(a, "p");
        world.Unheard(() => world.Remove(a, "p", world.Read(a)));
        world.Unheard(() => world.Add(a, "q"));

        world.Repair(behind: b, by: a);
        world.End();
    }

    /// <summary>
    /// A key's state is in transit to b, which has the add and lacks the delete. b loses its disk before the state arrives, and then
    /// receives the add again.
    /// </summary>
    private static void RepairOfALostDisk(Mutant mutant)
    {
        // c is down, so that a's log keeps the add: everything that b lacks can be sent as deltas.
        var world = new Scenario(mutant, nodes: 3, n: 3);
        var (a, b, c) = (world[0], world[1], world[2]);
        world.Crash(c);
        world.Add(a, "p");
        world.Unheard(() => world.Delete(a));
        var state = world.Late(() => world.Repair(behind: b, by: a));
        world.LoseDisk(b);
        world.Start(b);

        state.Deliver();
        world.Settle();
        world.End();
    }

    /// <summary>b lacks a remove and receives the key's state.</summary>
    private static void RepairOfARemove(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 2, n: 2);
        var (a, b) = (world[0], world[1]);
        world.Add(a, "p");
        world.Unheard(() => world.Remove(a, "p", world.Read(a)));

        world.Repair(behind: b, by: a);
        if (mutant == Mutant.None) Assert.Equal("{}", world.Value(b));
        world.End();
    }

    /// <summary>
    /// During a full transfer to b, one key at a time, a accepts a write to a key that was already sent, or to one that was not.
    /// </summary>
    private static void WriteDuringATransfer(Mutant mutant, bool toSentKey)
    {
        var world = new Scenario(mutant, nodes: 2, n: 2, logEntriesMax: 1, partBytesMax: 1);
        var (a, b) = (world[0], world[1]);
        var (sent, unsent) = world.Set.Hash < world.OtherSet.Hash ? (world.Set, world.OtherSet) : (world.OtherSet, world.Set);
        world.Crash(b);
        world.Add(a, "p", sent);
        world.Add(a, "p", unsent);
        world.Start(b);
        var asks = world.Hold<PeerMessage.TransferRequest>(b, a);
        world.Sync(b, a);
        asks.Deliver();
        world.Settle();
        Assert.Equal(1, asks.Count);
        world.Unheard(() => world.Add(a, "q", toSentKey ? sent : unsent), by: b);

        asks.Release();
        world.Settle();
        world.End();
    }

    /// <summary>
    /// b has p. a adds it again, which supersedes b's item, but no other node receives this write. Then a removes p, which supersedes its
    /// own item, and b joins the remove. Then a's disk is lost. If b's acknowledgement of the remove counted, b's p must be gone: either
    /// the add was sent with the remove, or the acknowledgement did not count.
    /// </summary>
    private static void RemoveThatBuildsOnAnUnheardWrite(Mutant mutant, int logEntriesMax)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3, logEntriesMax, sendsEarly: false);
        var (a, b, c) = (world[0], world[1], world[2]);
        world.Add(b, "p");
        world.Unheard(() => world.Add(a, "p"));
        var token = world.Read(a);
        ClientOp? remove = null;
        world.Unheard(() => remove = world.WithoutCatchUp(() => world.Remove(a, "p", token)), by: c);
        Assert.Equal(mutant != Mutant.None || logEntriesMax > 1, remove!.Write!.IsAcknowledged);

        world.LoseDisk(a);
        world.End();
    }

    /// <summary>Only a has p, and its log has lost that add. A fallback's copy of a second add of p must not count.</summary>
    private static void FallbackLacksAnUnheardWrite(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 4, n: 3, logEntriesMax: 1);
        var a = world[0];
        world.Unheard(() => world.Add(a, "p"));
        world.Unheard(() => world.Add(a, "q", world.OtherSet));
        world.Crash(world[1]);
        world.Crash(world[2]);

        var add = world.Add(a, "p");

        Assert.Equal(mutant != Mutant.None, add.Write!.IsAcknowledged);
        world.End();
    }

    /// <summary>
    /// a has removed p, but no other node knows. A second client removes p there, which changes nothing. Then a's disk is lost.
    /// </summary>
    private static void RemoveOfWhatIsRemovedUnheard(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        var (a, b) = (world[0], world[1]);
        world.Add(b, "p");
        var token = world.Read(b);
        world.Unheard(() => world.Remove(a, "p", token));
        var second = world.Remove(a, "p", token);
        Assert.True(second.IsAcknowledged);
        Assert.Null(second.Delta);

        world.LoseDisk(a);
        world.End();
    }

    /// <summary>A fallback replaces c, which is down, and learns that the two other primaries have everything that it has.</summary>
    private static void FallbackAfterTwoOfThree(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 4, n: 3);
        var (a, b, c, fallback) = (world[0], world[1], world[2], world[3]);
        world.Crash(c);
        world.Add(a, "p");
        Assert.Equal("{p}", world.Value(fallback));

        world.Offer(fallback, to: a);
        world.Offer(fallback, to: b);
        world.End();
    }

    /// <summary>A client has seen something that was only on a disk that is now lost. It can still remove, through any node.</summary>
    private static void TokenOfALostDisk(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 2, n: 2);
        var (a, b) = (world[0], world[1]);
        world.Add(a, "q");
        world.Unheard(() => world.Add(a, "p"));
        var token = world.Read(a);
        world.LoseDisk(a);
        world.Start(a);

        var remove = world.Remove(b, "q", token);
        if (mutant == Mutant.None) Assert.False(remove.IsRefused);
        world.End();
    }

    /// <summary>
    /// a's second increment includes its first one. Then a gets an older disk with only the first one, takes a new id, and would include
    /// the first one again.
    /// </summary>
    private static void ShareSummedTwice(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 2, n: 2, hasOlderCounters: true);
        var a = world[0];
        world.Increment(a);
        world.CopyDisk(a);
        world.Increment(a);
        world.PutCopyBack(a);
        world.Start(a);

        world.IdCompaction(a);
        world.Increment(a);
        world.End();
        Assert.Equal("3", world.Value(a, world.Counter));
    }

    /// <summary>c's disk was lost, and c has only received q since. A client deletes the set there.</summary>
    private static void DeleteAtAnEmptyDisk(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        var (a, c) = (world[0], world[2]);
        world.Add(a, "p");
        world.LoseDisk(c);
        world.Start(c);
        world.Add(a, "q");
        Assert.Equal("{q}", world.Value(c));

        DeleteAll(world, c);
    }

    /// <summary>The only primary is down. Its fallback has accepted q, and a client deletes the set there.</summary>
    private static void DeleteAtAFallback(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 2, n: 1);
        var (primary, fallback) = (world[0], world[1]);
        world.Add(primary, "p");
        world.Crash(primary);
        world.Add(fallback, "q");

        DeleteAll(world, fallback);
    }

    private static void DeleteAll(Scenario world, SimNode at)
    {
        var delete = world.Delete(at);
        world.End();
        var left = world.Value(world[0]);
        Check.That(left == "nothing" || delete.Outcome is not WriteOutcome.Written, $"the set is deleted, but {left}, which was acknowledged before, still exists");
    }

    /// <summary>Both other primaries are slow, and there is a fallback.</summary>
    private static void WriteWithLatePrimaries(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 4, n: 3);
        var (a, b, c) = (world[0], world[1], world[2]);
        var toB = world.Hold<PeerMessage.Copies>(a, b);
        var toC = world.Hold<PeerMessage.Copies>(a, c);
        var add = world.Add(a, "p");
        for (var wait = 0; wait < 5; wait++) world.Settle();
        Check.That(add.Outcome is WriteOutcome.Written { Copies: >= 2, Short: false }, "late primaries cause an error");

        toB.Release();
        toC.Release();
        world.End();
    }

    /// <summary>
    /// A client increments through a fallback. The primary that coordinates applies the increment and crashes before it answers.
    /// </summary>
    private static void IncrementWhoseCoordinatorIsLost(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 3, n: 2);
        var (primary, client) = (world[0], world[2]);
        var answer = world.Hold<CoordinationMessage.Relayed>(primary, client);
        var increment = world.IncrementBy(client);
        world.SettleUntil(() => answer.Count == 1);
        world.Crash(primary);
        world.Settle();

        if (mutant == Mutant.None) Assert.IsType<WriteOutcome.TimedOut>(increment.Outcome);
        world.End();
    }

    /// <summary>One primary has p and is slow. The other one lacks it and is fast, like the fallback, which has nothing.</summary>
    private static void ReadOfWhatALatePrimaryHas(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 3, n: 2);
        var (a, b, fallback) = (world[0], world[1], world[2]);
        world.Late(() => world.Add(a, "p"));
        var late = world.HoldAnswers(a, b);
        var read = world.ReadWith(b, r: 2);

        late.Release();
        world.Settle();
        Assert.IsType<ReadOutcome.Found>(read.Outcome);
        world.End();
    }

    /// <summary>The fallback has accepted p for the only primary, whose disk was lost. A client reads at the primary.</summary>
    private static void ReadOfWhatAFallbackHas(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 2, n: 1);
        var (primary, fallback) = (world[0], world[1]);
        world.Crash(primary);
        world.Add(fallback, "p");
        world.LoseDisk(primary);
        world.Start(primary);

        var read = world.ReadWith(primary, r: 1);
        Check.That(read.Outcome is ReadOutcome.Found, "p is not found, but the fallback has it");
        world.End();
    }

    /// <summary>c receives the remove of p before p.</summary>
    private static void AddThatArrivesAfterItsRemove(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        var (a, b, c) = (world[0], world[1], world[2]);
        world.Add(a, "q");
        var add = world.Late(() => world.Add(b, "p"), to: c);
        world.Remove(a, "p", world.Read(a));

        add.Deliver();
        world.Settle();
        world.End();
    }

    /// <summary>A change is lost between a primary and the node of a watcher. The next change shows the gap.</summary>
    private static void ChangeThatAWatcherMissed(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 4, n: 3, isWatched: true);
        var (primary, other) = (world[0], world[3]);
        world.WatchAt(other);
        world.Unheard(() => world.Add(primary, "p"), other);

        world.Add(primary, "q", world.OtherSet);
        world.End();
    }
}

/// <param name="Run">Runs the scenario with a mutant.</param>
/// <param name="Shows">Part of the error if the rule is broken.</param>
internal sealed record Chain(Action<Mutant> Run, string Shows);
