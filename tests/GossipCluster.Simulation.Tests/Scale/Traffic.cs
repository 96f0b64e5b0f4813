using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Wire;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>Counts the frames between nodes, and the messages in them.</summary>
internal sealed class Traffic
{
    private readonly Dictionary<(NodeName From, Type Type), int> _sent = [];

    /// <summary>Also heartbeats, and the frames that open and close links.</summary>
    public long Frames { get; set; }

    /// <summary>The messages of shards. Those of anti-entropy and settling are left out, because they do not depend on requests.</summary>
    public int OfRequests => _sent.Where(entry => IsOfRequest(entry.Key.Type)).Sum(entry => entry.Value);

    public void Add(NodeName from, object message)
    {
        var sender = (from, message.GetType());
        _sent[sender] = _sent.GetValueOrDefault(sender) + 1;
    }

    public int Of<T>(LargeNode? from = null) =>
        _sent.Where(entry => entry.Key.Type == typeof(T) && (from is null || entry.Key.From == from.Name)).Sum(entry => entry.Value);

    public override string ToString() => string.Join(", ", _sent
        .GroupBy(entry => entry.Key.Type.Name, entry => entry.Value, StringComparer.Ordinal)
        .OrderByDescending(ofType => ofType.Sum())
        .Select(ofType => $"{ofType.Sum()} {ofType.Key}"));

    private static bool IsOfRequest(Type type) =>
        (type.IsAssignableTo(typeof(CallMessage)) && type != typeof(InventoryRequest) && type != typeof(InventoryReply))
        || type.IsAssignableTo(typeof(PeerMessage.Copies))
        || type == typeof(PeerMessage.Replicated) || type == typeof(PeerMessage.ReplicatedAll);
}
