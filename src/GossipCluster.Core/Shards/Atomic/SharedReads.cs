using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Consensus;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Core.Shards.Atomic;

/// <summary>Lets concurrent reads share a decision, and answers them from this node's copy (docs/deciding.md#shared-reads).</summary>
/// <remarks>A read whose value that copy cannot prove gets a decision of its own.</remarks>
internal sealed class SharedReads(ShardContext shard, HostedReplicas replicas, KeyRequests requests, DecidingRules rules)
    : ShardPart, IHasRequests, ITurnEnd
{
    // These limit the time that the answers of one group take, because they cannot pause.
    private const int ReadsMax = 128;
    private const int KeyBytesMax = 8 << 10;
    private const int LaterDotsMax = 16_384;

    private readonly Dictionary<Question, Group> _open = [];
    private readonly Dictionary<ReplicaAddress, SharingPace> _paces = [];
    private bool _awaitsEndOfTurn;

    public override bool IsBusy => _open.Count > 0;

    public int RequestCount { get; private set; }

    public override void AddRoutes(Routes routes) => routes.On<Decided>((_, decided) => Finish(decided.Group, decided.Reply));

    /// <summary>Returns false if the command must start as a <see cref="KeyRequest"/>.</summary>
    public bool TryBegin(IReply<WriteReply> client, WriteCommand command, ReplicaAddress address, IWriteTrace? trace)
    {
        if (trace is not null || !IsAtomicRead(command)) return false;
        if (replicas.Find(address) is not { Protocol.IsPrimary: true } || PaceOf(address).RestsAt(shard.Now)) return false;

        var question = new Question(address, command.Key.Type, command.Quorum, command.Timeout);
        if (!_open.TryGetValue(question, out var group))
        {
            group = new Group(shard, question);
            _open.Add(question, group);
        }

        group.Reads.Add((client, command));
        RequestCount++;
        if (group.Reads.Count == ReadsMax) Begin(group);
        else if (!PaceOf(address).Gathers) BeginSoon();
        return true;
    }

    public void EndTurn()
    {
        _awaitsEndOfTurn = false;
        foreach (var group in _open.Values.Where(group => !PaceOf(group.Question.Address).Gathers).ToArray()) Begin(group);
    }

    /// <summary>A decision that is unexpectedly slow delays the next one only briefly.</summary>
    public override void Tick()
    {
        foreach (var group in _open.Values.ToArray()) Begin(group);
    }

    private static bool IsAtomicRead(WriteCommand command) => command is
    {
        ReturnValue: true, Deciding: Deciding.Always, Key.IsAtomic: true, TimeToLive: null, WaitsForMajority: false,
        Operation: Operation.Conditional { Inner: null, IfMatch: null, IfNoneMatch: null },
    };

    private SharingPace PaceOf(ReplicaAddress address) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_paces, address, out _) ??= new SharingPace();

    private void BeginSoon()
    {
        if (!_awaitsEndOfTurn) shard.AtEndOfTurn.Enqueue(this);
        _awaitsEndOfTurn = true;
    }

    /// <summary>No read joins from now on. It could miss a write that its client has seen acknowledged.</summary>
    private void Begin(Group group)
    {
        _open.Remove(group.Question);
        PaceOf(group.Question.Address).Begin();

        // Without a context, the clock of the reply is exactly the state that the decision has read.
        var first = group.Reads[0].Command;
        Decide(group, group.Reads.Count == 1 ? first : first with { Observed = null, ReturnValue = false }, group);
    }

    private void Finish(Group group, WriteReply reply)
    {
        var decided = reply as WriteReply.Written;
        RequestCount -= group.Reads.Count;
        PaceOf(group.Question.Address).End(decided?.Clock, shard.Now - group.StartedAt);
        if (_open.Count > 0) BeginSoon();
        if (group.Reads.Count == 1 || reply is WriteReply.Unavailable or WriteReply.Unsatisfied)
        {
            foreach (var (client, _) in group.Reads) client.Send(reply);
            return;
        }

        var replica = replicas[group.Question.Address].Replica;
        var later = decided is null ? null : KeysChangedAfter(decided.Clock, replica);
        foreach (var (client, command) in group.Reads)
        {
            var isSame = later is not null && rules.MayReadOwnKey(isUnchanged: !later.Contains(command.Key));
            if (isSame && ReplyFrom(replica, command, decided!) is { } own) client.Send(own);
            else DecideAlone(client, command, group);
        }
    }

    /// <summary>Null if the replica lacks a part of the clock, or cannot tell.</summary>
    private HashSet<Key>? KeysChangedAfter(DotSet clock, Replica replica)
    {
        var later = replica.Clock.Except(replica.Resolve(clock));
        if (!rules.MayReadOwnCopy(hasAll: replica.HasAll(clock)) || later.Count > LaterDotsMax) return null;
        if (!later.IsEmpty && replica.Log.Unlogged.ToSet().Overlaps(later)) return null;

        HashSet<Key> keys = [];
        foreach (var entry in replica.Log.EntriesOf(later))
        {
            if (entry is not { IdCompaction: null }) return null;
            keys.Add(entry.Key);
        }

        return keys;
    }

    /// <summary>Only the proposer's time says what has expired. The value of a key with an alias is in another key.</summary>
    private static WriteReply.Written? ReplyFrom(Replica replica, WriteCommand command, WriteReply.Written decided)
    {
        if (!replica.Durable.IsReady(command.Key)) return null;

        var tree = replica.Durable.TreeOf(command.Key);
        var hasTimeOrAlias = !tree.IsEmpty && (ItemPath.IsTimed(tree.RootByte) || tree.LastNodeBelow(tree.RootByte) >= ItemPath.Life);
        if (hasTimeOrAlias || tree.ByteCount > KeyBytesMax) return null;
        if (command.Observed is { } seen && !decided.Clock.Dominates(seen)) return null;

        return decided with { Value = ValueReader.Read(tree, replica.Table, now: 0) };
    }

    private void DecideAlone(IReply<WriteReply> client, WriteCommand command, Group group)
    {
        PaceOf(group.Question.Address).Miss(shard.Now);
        Decide(client, command, group);
    }

    private void Decide(IReply<WriteReply> client, WriteCommand command, Group group)
    {
        var left = KeyRequest.AtLeastTimeoutMin(group.StartedAt + command.Timeout - shard.Now);
        requests.Begin(client, command with { Timeout = left }, group.Question.Address, trace: null);
    }

    /// <summary>Each bucket type has its own proposer.</summary>
    private readonly record struct Question(ReplicaAddress Address, string Type, WriteQuorum Quorum, TimeSpan Timeout);

    private sealed record Decided(Group Group, WriteReply Reply) : ShardEffect;

    private sealed class Group(ShardContext shard, Question question) : RequestTimer(shard.Clock), IReply<WriteReply>
    {
        public Question Question => question;

        public List<(IReply<WriteReply> Client, WriteCommand Command)> Reads { get; } = [];

        public void Send(WriteReply reply)
        {
            foreach (var (client, _) in Reads) (client as RequestTimer)?.Follow(this);
            shard.Enqueue(question.Address, new Decided(this, reply));
        }
    }
}
