using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests;

/// <summary>One node's part in a client's write: it coordinates the write or forwards it to another node.</summary>
internal sealed class WriteAttempt : IWriteTrace
{
    private readonly Simulation _world;
    private readonly bool _isChosen;
    private TimeSpan _timeout;
    private WriteOutcome? _relayed;

    /// <param name="world">Checks the reports.</param>
    /// <param name="op">The client's write.</param>
    /// <param name="at">The node.</param>
    /// <param name="origin">The attempt that forwarded the write; null if the client used this node.</param>
    /// <param name="isChosen">Act as if another node had forwarded the write and did not wait for the outcome.</param>
    public WriteAttempt(Simulation world, ClientOp op, SimNode at, WriteAttempt? origin, bool isChosen)
    {
        (_world, Op, At, Origin, _isChosen) = (world, op, at, origin, isChosen);
        Members = at.Ring.PreferenceList(op.Partition).RegionsFor(at.Name).First();
        Ring = at.View;
        Observed = op.Observed;
        op.Attempts.Add(this);
    }

    /// <summary>The number that peers use for it. Unique.</summary>
    public ulong Number { get; set; }

    public ClientOp Op { get; }

    public SimNode At { get; }

    public WriteAttempt? Origin { get; }

    /// <summary>From this time on, copies on fallbacks may replace those of primaries that are reachable but silent.</summary>
    public TimeSpan PatientUntil { get; private set; }

    /// <summary>How often other nodes were asked to coordinate in place of this one.</summary>
    public int TimesAsked { get; set; }

    public int LastBegun { get; private set; }

    /// <summary>For a forwarded write: the number of the request.</summary>
    public int Asked { get; init; }

    /// <summary>The ring that its node saw at the start.</summary>
    public int Ring { get; }

    public int Region => _world.RegionOf(Members[0]);

    /// <summary>The preference list of its region that the node saw at the start.</summary>
    public IReadOnlyList<NodeName> Members { get; }

    /// <summary>The primaries in that list.</summary>
    public IReadOnlyList<NodeName> Primaries => [.. Members.Take(Op.Quorum.N)];

    /// <summary>Nodes whose copy some readers would not consider a primary's.</summary>
    public HashSet<NodeName> Contested { get; } = [];

    /// <summary>How many primaries had the write when it was answered, without contested ones.</summary>
    public int Settled { get; set; }

    /// <summary>The clock of the context token, without changes that no node has any more.</summary>
    public DotSet? Observed { get; private set; }

    /// <summary>What the node had before the write, durable or staged. The write may build on it.</summary>
    public DotSet Before { get; private set; } = DotSet.Empty;

    /// <summary>True if the replica was busy, so that it may have changed between <see cref="Before"/> and the write.</summary>
    public bool WasDeferred { get; private set; }

    /// <summary>What the node had when the write was durable. A write that changed nothing relies on some of it.</summary>
    public DotSet Found { get; private set; } = DotSet.Empty;

    /// <summary>True once the write was passed to the node's own replica.</summary>
    public bool IsStaged { get; private set; }

    /// <summary>When that was.</summary>
    public TimeSpan StagedAt { get; private set; }

    /// <summary>When the write had run at the latest. A deferred one runs at some moment before it is durable.</summary>
    public TimeSpan RanBy { get; private set; }

    /// <summary>True once the write is durable on the node.</summary>
    public bool IsCommitted { get; private set; }

    /// <summary>False if this attempt certainly changed nothing and found nothing done.</summary>
    public bool MayBeApplied => IsCommitted || (IsStaged && Ending is not WriteReply.Refused);

    public Delta? Delta { get; private set; }

    public Write? Write { get; private set; }

    /// <summary>The nodes that have the write and whose acknowledgement counts.</summary>
    public HashSet<NodeName> Copies { get; } = [];

    /// <summary>The same for other regions.</summary>
    public HashSet<NodeName> RemoteCopies { get; } = [];

    /// <summary>Nodes whose first answer did not count.</summary>
    public HashSet<NodeName> AskedAgain { get; } = [];

    /// <summary>Nodes that refused to take part.</summary>
    public HashSet<NodeName> Shut { get; } = [];

    /// <summary>The outcome of this node's own coordination, if the write was acknowledged.</summary>
    public WriteOutcome.Written? Written { get; set; }

    public bool IsAcknowledged => Written is not null;

    /// <summary>The outcome; null before the end.</summary>
    public object? Ending { get; private set; }

    /// <summary>The shard passes the write to its replica.</summary>
    public void Staging(KeyRequest write)
    {
        if (Origin is { } origin && !IsStaged && !Op.OnlyReads)
        {
            Check.That(Asked > origin.LastBegun, $"{At.Name} starts op {Op.Number}, although another node was asked later and has started it");
            origin.LastBegun = Asked;
        }

        if (write.Prerequisite.IsWaived) _world.Count("write: a remove of something that has not arrived");
        if (write.Id is not null && Op.Attempts.Any(other => other != this && other.IsStaged)) _world.Count("write: coordinated by several nodes");
        Number = write.Number;
        _world.Attempts[Number] = this;
        _timeout = write.Command.Timeout;
        WasDeferred = write.Hosted.Protocol.Commit.MustDefer;
        (Before, Observed, IsStaged, StagedAt) = (write.Hosted.Replica.Pending.Clock.ToSet(), write.Prerequisite.Clock, true, _world.Now);
        RanBy = StagedAt;
    }

    public void Call(string name, NodeName node, ulong number)
    {
        // A write that goes on in another region gets a new number. That can be one which was expected for a read that took none.
        _world.Attempts[number] = this;
        _world.Count($"write: {name}");
    }

    public void Committed(Delta? delta, bool isContested)
    {
        Add(At.Name, isContested);
        TookEffect(delta, isOnOwnDisk: true);
    }

    public void StoredElsewhere(Delta delta)
    {
        _world.Count("write: acknowledged without the own disk");
        TookEffect(delta, isOnOwnDisk: false);
    }

    private void TookEffect(Delta? delta, bool isOnOwnDisk)
    {
        var replica = At.ReplicaOf(Op.Partition);
        (IsCommitted, Delta, Found) = (true, delta, replica.Clock);
        if (WasDeferred) RanBy = _world.Now;
        PatientUntil = _world.Now + WriteOptions.PatienceOf(_timeout);
        if (delta is null) return;
        Write = _world.Oracles[Op.Partition].Of(replica.Table[delta.WriterSlot], delta.First);
        Write.Attempt = this;

        // The clock lacks the write itself if the own disk has refused it.
        if (!isOnOwnDisk) Found = Found.Union(Write.Own);
        if (Write.Items.Any(item => !item.IsNote && ItemPath.IsPlaceOfShares(item.Path) && Subtotal.Is(item.Payload)))
            _world.Checks.Count(Promise.Folds, 1);
        CoverChecks.Run(_world.Oracles[Op.Partition], this, Write);
        Check.That(
            Op.IsRepeatable || Op.Attempts.Count(other => other.Write is not null) == 1,
            $"op {Op.Number} is not repeatable, but is done twice");
    }

    public void Acknowledged(NodeName node, bool counts, bool isContested)
    {
        if (_world.RegionOf(node) != Region && _world.Mutant != Mutant.RemoteIsLocal)
        {
            if (counts) RemoteCopies.Add(node);
            return;
        }

        if (counts) Add(node, isContested);
        else AskedAgain.Add(node);

        // For a mutant: the copy also counts as a primary's.
        if (_world.Mutant != Mutant.CountedTwice || !counts || Primaries.Contains(node)) return;
        if (Primaries.FirstOrDefault(primary => !Copies.Contains(primary)) is { Text: not null } primary) At.Pretend(Op.Partition, primary, Number);
    }

    public void Refused(NodeName node, RefusalReason reason)
    {
        _world.Count($"write: refused by {reason}");
        Shut.Add(node);
    }

    public void Relayed(NodeName node, WriteOutcome outcome) => _relayed = outcome;

    public void End(object outcome)
    {
        Ending = outcome;
        _world.Trace($"{At.Name} ends op {Op.Number}: {outcome}");
        _world.Count($"write ends: {EndingOf(outcome)}");
        if (outcome is WriteOutcome.Written written && !Op.OnlyReads && !ReferenceEquals(written, _relayed)) _world.CheckWritten(this, written);
        if (outcome is WriteOutcome.NoCoordinator { LastRefusal: RefusalReason.NotSynced } && Origin is not null
            && Op is { Observed: null, Type: not (DataType.Limit or DataType.Document), Operation: not Procedure })
        {
            Check.That(At.Protocols[Op.Partition].Role is not { IsPrimary: true, HasSynced: true }, $"{At.Name} has synced, but refuses op {Op.Number} as if it had not");
        }

        if (_isChosen) Op.Answered();
    }

    private void Add(NodeName node, bool isContested)
    {
        Copies.Add(node);
        if (isContested) Contested.Add(node);
    }

    private static string EndingOf(object outcome) => outcome switch
    {
        WriteOutcome.Written { Short: true } => "Written, short",
        WriteOutcome.Unsatisfied unmet => $"Unsatisfied {unmet.Kind}",
        WriteOutcome.NoCoordinator none => $"NoCoordinator {none.Reason} {none.LastRefusal}",
        WriteReply.Refused refused => refused.Error.Problem.ToString(),
        _ => outcome.GetType().Name,
    };
}
