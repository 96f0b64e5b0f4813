using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests;

/// <content>Checks the answers of reads against what all nodes have.</content>
internal sealed partial class Simulation
{
    private readonly HashSet<ClientRead> _openReads = [];

    /// <summary>A read starts: records which nodes have what.</summary>
    public void Remember(ClientRead read)
    {
        _openReads.Add(read);
        read.Suspected.UnionWith(read.Primaries.Where(read.At.Suspects));
        read.LossesBefore = LossesSoFar;
        var oracle = Oracles[read.Partition];
        var clocks = read.Primaries.Select(name => (Name: name, Clock: oracle.Present(Node(name).ClockOf(read.Partition)))).ToList();
        foreach (var write in oracle.WritesOf(read.Key))
        {
            var own = oracle.Present(write);
            var holders = clocks.Where(primary => primary.Clock.Dominates(own)).Select(primary => primary.Name).ToList();
            if (holders.Count > 0) read.Held.Add((write, holders));
            if (write.Attempt?.Region != RegionOf(read.Primaries[0])) continue;
            if (write.Attempt is { Written.Short: false, Op: { Outcome: WriteOutcome.Written } op } && op.Quorum.W + read.Quorum.R > read.Quorum.N) read.Owed.Add(write);
        }

        read.UpToDate = [.. read.Primaries.Where(name =>
            (name == read.At.Name || (Reaches(read.At, name) && !read.At.Suspects(name))) && Node(name).ReplicaOf(read.Partition).Has(read.Key))];
    }

    public void Forget(ClientRead read) => _openReads.Remove(read);

    /// <summary>A node stopped, so it no longer counts as up to date for running reads.</summary>
    public void Interrupt(SimNode gone)
    {
        foreach (var read in _openReads) read.UpToDate.Remove(gone.Name);
    }

    /// <summary>A node cannot reach another one, or believes so.</summary>
    public void Interrupt(SimNode from, NodeName to)
    {
        foreach (var read in _openReads.Where(read => read.At == from))
        {
            read.UpToDate.Remove(to);
            if (from.Suspects(to)) read.Suspected.Add(to);
        }
    }

    /// <summary>Changes became durable at a node. If it no longer has a key, it does not count for reads of that key.</summary>
    public void NoteGone(SimNode node, int partition)
    {
        foreach (var read in _openReads)
        {
            if (read.Partition == partition && !node.Protocols[partition].Replica.Has(read.Key)) read.UpToDate.Remove(node.Name);
        }
    }

    public void CheckRead(ClientRead read)
    {
        if (read.Joined is not { } joined) return;
        var oracle = Oracles[read.Partition];
        var clock = oracle.Present(joined.Clock);
        var expected = oracle.StateAt(clock, [read.Key]);
        var live = oracle.Present(joined.LiveDots);
        var named = DotSet.Of(expected.Keys);
        Check.That(
            read.IsCondensed ? named.Dominates(live) : named.Equals(live),
            $"a read of {read.Key} returns {live}, but its token names {named}");
        ValueRead?.Invoke(read.Key, joined.Value);
        if (read.Type is DataType.Counter or DataType.Map) new CounterChecks(this, read.Key).Run(joined.Value, clock);
        if (read.Outcome is ReadOutcome.NotFound && Expires(read.Key)) return;
        Check.That(read.Token is null || clock.Dominates(oracle.Present(read.Token)), $"a read of {read.Key} has not seen its token {read.Token}");
        CheckOwed(read, read.Outcome is ReadOutcome.Found { UpToDate: var upToDate } ? upToDate : ((ReadOutcome.NotFound)read.Outcome!).UpToDate, clock);
        if (read.Outcome is ReadOutcome.Found found)
        {
            CheckUpToDate(read, found);
            CheckSeen(read, found, clock);
        }
        else Check.That(read.UpToDate.Count == 0, $"{read.Key} is not found, but {string.Join(' ', read.UpToDate)} had it and were reachable all the time");
        _tokens.Add((read.Key, read.Type, joined.Clock, SeenShares.Of(joined.Value, Clock(read.At))));
        if (_tokens.Count > 8) _tokens.RemoveAt(_random.Next(8));
    }

    /// <summary>
    /// If more primaries had a write at the start of the read than the read can miss (R + W > N), the result must include the write.
    /// </summary>
    private void CheckSeen(ClientRead read, ReadOutcome.Found found, DotSet clock)
    {
        var oracle = Oracles[read.Partition];
        foreach (var (write, holders) in read.Held)
        {
            bool CannotMiss(int holderCount) => holderCount + found.Primaries > read.Primaries.Length;
            if (!CannotMiss(holders.Count)) continue;
            if (Checks.Excuses(Promise.ReadsSeeMajority, !CannotMiss(CountKeepers(read, write)))) continue;
            Checks.That(
                Promise.ReadsSeeMajority,
                clock.Dominates(oracle.Present(write)),
                $"a read of {read.Key} by {found.Primaries} primaries has missed {write.Own}, which {string.Join(' ', holders)} had");
        }
    }

    /// <summary>How many primaries had a write when a read started, and cannot have lost it or handed it off since.</summary>
    private int CountKeepers(ClientRead read, Write write)
    {
        var holders = read.Held.Find(held => held.Write == write).Holders ?? [];
        if (read.LossesBefore == LossesSoFar) return holders.Count;
        var oracle = Oracles[read.Partition];
        return holders.Count(name => !write.LostOn.Contains(name) && !write.IsIn(Node(name).Forgotten[read.Partition], oracle));
    }

    /// <summary>
    /// A read must include acknowledged writes, with or without a token and even while rings change: if W primaries acknowledged a write
    /// and R up-to-date replicas answered, with W + R > N.
    /// </summary>
    private void CheckOwed(ClientRead read, int upToDate, DotSet clock)
    {
        var oracle = Oracles[read.Partition];
        foreach (var write in read.Owed)
        {
            var isMissed = !clock.Dominates(oracle.Present(write))
                && (read.Outcome is ReadOutcome.Found || IsLiveAnywhere(write, read.Partition));
            var reason = WhyNotOwed(read, upToDate, write);
            if (reason is not null && isMissed) Count($"a read has missed what was acknowledged: {reason}");
            if (Checks.Excuses(Promise.ReadsSeeAcknowledged, reason is not null || LacksLostCopy(read, write))) continue;
            Checks.That(
                Promise.ReadsSeeAcknowledged,
                !isMissed,
                $"a read of {read.Key} at {read.At.Name} by {upToDate} up-to-date replicas has missed {write.Own} (op {write.Op!.Number})");
        }
    }

    /// <summary>"Not found" returns no states. It is wrong if any item of a write is live anywhere.</summary>
    private bool IsLiveAnywhere(Write write, int partition)
    {
        var oracle = Oracles[partition];
        var live = oracle.StateAt(_nodes.Aggregate(DotSet.Empty, (all, node) => all.Union(node.ClockOf(partition))), [write.Key]);
        return write.Items.Any(item =>
            item.MakesKeyExist && live.ContainsKey(oracle.Present(item.Dot)) && !live.Values.Any(note => note.Removes(item, oracle)));
    }

    /// <summary>The cases in which quorums need not overlap (see <c>ReplicaRole</c>); null if they must.</summary>
    private string? WhyNotOwed(ClientRead read, int upToDate, Write write)
    {
        // However few acknowledged the write, it may have reached so many primaries since that one of them is in the answer.
        var answering = read.Outcome is ReadOutcome.Found found ? found.Primaries : upToDate;
        if (CountKeepers(read, write) + answering > read.Primaries.Length) return null;

        var attempt = write.Attempt!;
        var (n, ringOfWrite) = (read.Quorum.N, Rings[attempt.Ring]);

        // With one copy, it may be on a node that left the ring and has not yet handed off its data.
        if (n == 1 || attempt.Settled + upToDate <= n || attempt.Settled <= n / 2) return "few up-to-date replicas or primaries";

        // New primaries count once a majority of the old ones sees the new ring. A minority may still answer by the old ring.
        if (upToDate <= n / 2 && read.RingVersion < ringOfWrite.Version) return "a minority with an older ring";

        // A ring cannot wait for nodes that were removed, because they may be dead. Until they know it, they are a majority of their ring.
        var removed = read.Primaries.Count(primary => !ringOfWrite.Contains(primary));
        if (removed > n / 2 && read.RingVersion < ringOfWrite.Version) return "a majority that does not know of its removal";

        var ring = Rings.First(ring => ring.Version == read.RingVersion);
        var left = attempt.Primaries.Count(primary => !ring.Contains(primary));
        var lost = attempt.Primaries.Count(primary => ring.Contains(primary) && write.LostOn.Contains(primary));
        return left > 0 && left + lost > n / 2 ? "its primaries left at once, or lost their disks then" : null;
    }

    /// <summary>
    /// True if a write lost all its copies, or one of them to an older disk, and some primary may not have it again yet. A node cannot
    /// know that its disk is an older copy, so it still answers as an up-to-date replica.
    /// </summary>
    private bool LacksLostCopy(ClientRead read, Write write) => (write.HadNoCopy || write.WasRolledBack)
        && (read.LossesBefore != LossesSoFar
            || !read.Held.Exists(held => held.Write == write && held.Holders.Count == read.Primaries.Length));

    /// <summary>Fallbacks may replace only primaries that are unreachable, have been silent for long, or cannot read the key.</summary>
    private void CheckUpToDate(ClientRead read, ReadOutcome.Found found)
    {
        if (found.UpToDate >= read.Quorum.R || Now >= read.PatientUntil) return;
        foreach (var primary in read.Primaries)
        {
            // A read that goes on in another region does not come back to a primary that was away.
            var isThere = !read.At.Suspects(primary) && (Plan.Regions == 1 || !read.Suspected.Contains(primary));
            if (!isThere) continue;

            var hasAnswered = read.Answers.Exists(answer => answer.Node == primary);
            if (Checks.Excuses(Promise.ReadsAskPrimaries, !hasAnswered && read.WithoutRow.Contains(primary))) continue;
            Checks.That(
                Promise.ReadsAskPrimaries,
                hasAnswered,
                $"a read of {read.Key} is answered by {found.UpToDate} up-to-date replicas, but {primary} is reachable");
        }
    }

    /// <summary>Counts all events after which a node may have less than before.</summary>
    private int LossesSoFar => Lost.DiskCount + _nodes.Sum(node => node.ForgetCount);
}
