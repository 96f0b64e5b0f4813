using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>The answer of another node that follows from its <see cref="Inventory"/>.</summary>
internal sealed record ImpliedAnswer(NodeName From, object Message) : ShardEffect;

/// <summary>Turns the questions of all replicas to a member into one request for its inventory.</summary>
/// <remarks>
/// <code>
///   questions of one tick --> InventoryRequest --> InventoryReply --> partition not listed: the answer of an EmptyReplica
///                                                                 `-> listed: the question itself
/// </code>
/// An inventory serves only questions that are older than its request. If a message is lost, their owners ask again.
/// <para>
/// Any member can hold hints for any partition, so settling and similar work must ask all members. An <i>inventory</i> lists the partitions
/// of which a member has any data. Without it, each partition would send a message to each member, which would create an empty replica to
/// answer it. The cost is that a member that does hold hints answers one round trip later.
/// </para>
/// </remarks>
internal sealed class Inquiries(ShardContext shard) : ShardPart
{
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromSeconds(10);

    private readonly Dictionary<NodeName, List<(ReplicaAddress Address, object Question)>> _unsent = [];
    private readonly Dictionary<ulong, Inquiry> _open = [];

    public override bool IsBusy => _unsent.Count > 0;

    /// <summary>True if another node need not be asked for each replica, because it is no primary of this one.</summary>
    public bool MayBeEmpty(NodeName node, ReplicaAddress address) => node != shard.Self && !shard.IsPrimary(address, node);

    /// <summary>Asks a node for its inventory now.</summary>
    public void Ask(NodeName node, Action<Inventory> then)
    {
        var call = shard.NextNumber();
        var inventory = new Inventory(node, shard.View.Ring);
        _open.Add(call, new Inquiry(inventory, then, shard.Now));
        Request(call, inventory, shard.Index);
    }

    /// <summary>Sends a question that an <see cref="EmptyReplica"/> understands. Its answer arrives like any other.</summary>
    public void Send(NodeName to, ReplicaAddress address, object question)
    {
        if (!MayBeEmpty(to, address)) shard.SendAny(to, address, question);
        else if (_unsent.TryGetValue(to, out var questions)) questions.Add((address, question));
        else _unsent.Add(to, [(address, question)]);
    }

    public override void AddRoutes(Routes routes) => routes.On<InventoryReply>(Receive);

    public override void Check()
    {
        foreach (var (call, inquiry) in _open)
        {
            if (shard.Now >= inquiry.SentAt + ForgetAfter) _open.Remove(call);
        }
    }

    public override void Tick()
    {
        foreach (var (node, questions) in _unsent) Ask(node, inventory => Resolve(inventory, questions));
        _unsent.Clear();
    }

    private void Resolve(Inventory inventory, List<(ReplicaAddress Address, object Question)> questions)
    {
        foreach (var (address, question) in questions)
        {
            if (inventory.FindEmpty(address) is not { } empty) shard.SendAny(inventory.Node, address, question);
            else if (empty.Answer(question) is { } answer) shard.Enqueue(address, new ImpliedAnswer(inventory.Node, answer));
        }
    }

    private void Receive(Arrival at, InventoryReply reply)
    {
        if (!_open.TryGetValue(reply.Call, out var inquiry) || inquiry.Inventory.Node != at.From) return;
        var inventory = inquiry.Inventory;
        var isFirst = inventory.ShardCount is null;
        inventory.Add(at.Replica.Partition, reply);

        var uncovered = PartitionsOfShards(inventory).Where(partition => !inventory.Covers(partition)).ToList();
        if (isFirst) uncovered.ForEach(partition => Request(reply.Call, inventory, partition));
        if (uncovered.Count > 0) return;

        // A reply that has waited for those of other shards must not be older than any other message can be.
        _open.Remove(reply.Call);
        if (isFirst || shard.Now - inquiry.SentAt <= shard.Options.MessageLifetimeMax) inquiry.Then(inventory);
    }

    /// <summary>One partition of this shard for each shard of the other node that owns any. With equal counts, that is one.</summary>
    private IEnumerable<int> PartitionsOfShards(Inventory inventory)
    {
        var count = inventory.ShardCount!.Value;
        var own = Enumerable.Range(0, count).Select(step => shard.Index + (step * shard.Count));
        return own.TakeWhile(partition => partition < inventory.Ring.PartitionCount).DistinctBy(partition => partition % count);
    }

    private void Request(ulong call, Inventory inventory, int partition) =>
        shard.Effects.Send(inventory.Node, new ReplicaAddress(N: 1, partition), new InventoryRequest(call, inventory.Ring.Version));

    private sealed record Inquiry(Inventory Inventory, Action<Inventory> Then, TimeSpan SentAt);
}
