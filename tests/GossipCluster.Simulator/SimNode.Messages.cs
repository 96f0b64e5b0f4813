using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Wire;

namespace GossipCluster.Simulation.Tests;

/// <content>Carries out the effects of the shard, and passes messages of other nodes to it.</content>
internal sealed partial class SimNode : IShardEffects
{
    /// <summary>The name under which the run counts full transfers.</summary>
    public const string TransferNeeded = "sync: transfer needed";

    /// <summary>True if the process crashed while it was working: this effect and all later ones do not happen.</summary>
    private bool Dies => _isDying || (_isDying = world.CrashesHere());

    public void PutFact(string name, ReadOnlyMemory<byte> value)
    {
        if (!Dies) Disk.Facts[name] = value;
    }

    public void Send(NodeName to, ReplicaAddress replica, PeerMessage message)
    {
        if (Dies) return;
        if (IsOfFounders(replica)) SendOfFounders(to, message);
        else SendWatched(to, replica, message);
    }

    public void Send(NodeName to, ReplicaAddress replica, CallMessage message)
    {
        if (Dies) return;
        if (IsOfFounders(replica)) SendOfFounders(to, message);
        else SendWatched(to, replica, message);
    }

    private void SendWatched(NodeName to, ReplicaAddress replica, PeerMessage message)
    {
        if (message is PeerMessage.Copies early && IsEarly(replica, early)) RegisterEarly(replica, early);
        if (message is PeerMessage.TransferNeeded) world.Count(TransferNeeded);
        if (message is PeerMessage.Replicated { Counts: true } copy) world.CheckCopy(this, replica.Partition, copy.Op);
        if (message is PeerMessage.ReplicatedAll copies) foreach (var op in copies.Ops) world.CheckCopy(this, replica.Partition, op);
        if (message is PeerMessage.Replicate write && PretendToSend(to, replica.Partition, write)) return;
        if (message is PeerMessage.ReplicateAll) world.Count("write: copies in one message");
        if (message is PeerMessage.Copies) PretendLateIsGone(to, Mutant.LateIsGone);
        var (sent, bytes) = Encoded(message, PeerMessageWire.Write, PeerMessageWire.TryRead);
        world.Net.Send(new SimMessage(Name, to, sent, node => node.Receive(replica.Partition, Name, sent, bytes)));
    }

    /// <summary>Links deliver a message to one incarnation of a node, at most once.</summary>
    private void SendWatched(NodeName to, ReplicaAddress replica, CallMessage message)
    {
        if (message is CoordinationMessage.ReadDigest or CoordinationMessage.ReadState or CoordinationMessage.ReadValue)
            PretendLateIsGone(to, Mutant.SlowIsGone);
        var origin = message is CoordinationMessage.Forward ? world.Attempts.GetValueOrDefault(message.Call) : null;
        var asked = origin is null ? 0 : ++origin.TimesAsked;
        var (incarnation, isDelivered) = (world.Node(to).Incarnation, false);
        var sent = Encoded(message, CoordinationWire.Write, CoordinationWire.TryRead).Message;
        world.Net.Send(new SimMessage(Name, to, sent, node =>
        {
            if (isDelivered || node.Incarnation != incarnation) return;
            isDelivered = true;
            node.Receive(replica.Partition, Name, sent, origin, asked);
        }));
    }

    public int Send(NodeName to, ReplicaAddress replica, AuditProtocol.Message message)
    {
        if (Dies) return 0;
        var (sent, bytes) = Encoded(message, AuditWire.Write, AuditWire.TryRead);
        world.Net.Send(new SimMessage(Name, to, sent, node => node.Do(shard => shard.Receive(Name, replica, sent, bytes))));
        return bytes;
    }

    private bool IsEarly(ReplicaAddress replica, PeerMessage.Copies copies) =>
        Protocols[replica.Partition].Commit.HasSentEarly && Shard.Parts.Running[copies.Ops[0]] is { Phase: RequestPhase.Staging };

    private void RegisterEarly(ReplicaAddress replica, PeerMessage.Copies copies)
    {
        world.Count("write: sent before it is durable");
        var keys = copies.Records.Select(KeyOfDelta).OfType<Key>().ToHashSet();

        // The message can have several of these deltas as one.
        foreach (var record in _writing[replica.Partition].Records.Where(record => KeyOfDelta(record) is { } key && keys.Contains(key)))
            Register(replica.Partition, record);
    }

    private static Key? KeyOfDelta(Core.Data.Items.Record record) =>
        record.Kind == RecordKind.Delta && Delta.TryRead(record.Bytes, new ReplicaTable(), null, out var delta, out _) ? delta.Key : null;

    private delegate bool TryRead<T>(ReadOnlySpan<byte> bytes, out T? message, out WireError error);

    /// <summary>In runs with encoded messages: encodes the message and decodes it again. Otherwise it has no real size.</summary>
    private (T Message, int Bytes) Encoded<T>(T message, Action<WireWriter, T> write, TryRead<T> tryRead)
    {
        if (!world.Plan.IsEncoded) return (message, message is PeerMessage.Copies copies ? 400 * copies.Ops.Count : 100);
        var writer = new WireWriter();
        write(writer, message);
        Check.That(tryRead(writer.Written, out var read, out var error), $"a message cannot be read: {error}");
        return (read!, writer.Length);
    }

    public void Notify(in FeedNotice notice)
    {
        if (Dies) return;

        if (notice.Reader is IOwnFeedReader reader) reader.Receive(notice);
        else world.Watcher?.Receive(this, notice);
    }

    private void Receive(int partition, NodeName from, PeerMessage message, int bytes)
    {
        var protocol = Protocols[partition];
        if (Mutant == Mutant.ClockFirst && message is PeerMessage.SyncPart part && protocol.IsPrimary) protocol.Replica.DamageClock(part.Stamp.Clock);
        if (Mutant == Mutant.SupersededForgotten) message = BrokenRecords.In(message, protocol.Replica);
        if (Mutant is Mutant.JoinedWithoutSuperseded or Mutant.JoinedWithoutEvents or Mutant.JoinedWithoutPlaces) message = BrokenJoins.In(message, Mutant, world.Oracles[partition]);
        var isIdleFallback = !protocol.IsPrimary && !protocol.Replica.HasPending;
        var replacesRow = message is PeerMessage.Repair repair && protocol.Replica.LostRows.RepairFrom(repair.KeyState) is not null;
        IsReceivingRepair = message is PeerMessage.Repair;
        Do(shard => shard.Receive(from, AddressOf(partition), message, bytes));
        IsReceivingRepair = false;
        Check.That(
            !(isIdleFallback && message is PeerMessage.Repair && !replacesRow && protocol.Replica.HasPending),
            $"{Name} is a fallback but receives read repair");
    }

    private void Receive(int partition, NodeName from, CallMessage message, WriteAttempt? origin, int asked)
    {
        if (Mutant == Mutant.FeedResumesAtPresent && message is CoordinationMessage.FeedRequest { Known: not null } resume) message = resume with { Known = ClockOf(partition) };
        if (message is CoordinationMessage.CondensedRead && _reads.TryGetValue(message.Call, out var read)) read.IsCondensed = true;
        var attempt = origin is null ? null : new WriteAttempt(world, origin.Op, this, origin, isChosen: false) { Asked = asked };
        Do(shard => shard.Receive(from, AddressOf(partition), message, TimeSpan.Zero, attempt));
        if (Mutant == Mutant.FallbackIsEvidence) PretendEvidence(partition, from, message);
    }

    /// <summary>For a mutant: an empty fallback also answers for primaries that have not answered.</summary>
    private void PretendEvidence(int partition, NodeName from, CallMessage message)
    {
        if (message is not (CoordinationMessage.DigestRead { HasDatum: false } or CoordinationMessage.StateRead { HasDatum: false })) return;
        if (!_reads.TryGetValue(message.Call, out var read) || read.Primaries.Contains(from)) return;
        foreach (var silent in read.Primaries.Except(read.Answers.Select(answer => answer.Node)).ToList())
        {
            Do(shard => shard.Receive(silent, AddressOf(partition), message, TimeSpan.Zero, null));
        }
    }

    /// <summary>
    /// For a mutant: a write that changed nothing counts as stored by all nodes, and the state that it found is not sent.
    /// </summary>
    private bool PretendToSend(NodeName to, int partition, PeerMessage.Replicate write)
    {
        if (Mutant != Mutant.NothingToSend || world.Attempts[write.Op].Delta is not null) return false;
        Pretend(partition, to, write.Op);
        return true;
    }

    /// <summary>For a mutant: an acknowledgement that no node has sent.</summary>
    public void Pretend(int partition, NodeName from, ulong op)
    {
        var (incarnation, stamp) = (Incarnation, Protocols[partition].Commit.Stamp with { Clock = DotSet.Empty });
        world.After(TimeSpan.Zero, () =>
        {
            if (Incarnation == incarnation)
                Do(shard => shard.Receive(from, AddressOf(partition), new PeerMessage.Replicated(op, true, stamp), 0));
        });
    }

    /// <summary>For a mutant: a write goes on before its own disk has it.</summary>
    public void PretendCommitted(KeyRequest write)
    {
        var incarnation = Incarnation;
        world.After(TimeSpan.Zero, () =>
        {
            if (Incarnation == incarnation) Do(_ => write.Advance(WriteInput.Committed()));
        });
    }

    /// <summary>For a mutant: a slow node counts as unreachable.</summary>
    private void PretendLateIsGone(NodeName to, Mutant mutant)
    {
        if (Mutant != mutant) return;
        var incarnation = Incarnation;
        world.After(world.Plan.HedgeDelay, () =>
        {
            if (Incarnation != incarnation || Suspects(to)) return;
            Do(shard => shard.SeeReachability(to, false));
            world.After(4 * world.Plan.HedgeDelay, () =>
            {
                if (Incarnation == incarnation && !Suspects(to)) Do(shard => shard.SeeReachability(to, true));
            });
        });
    }
}
