using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>From a primary to the others, at each check while its memory is full. No answer.</summary>
/// <param name="Call">Always 0.</param>
/// <param name="IsExhausted">True if it has also used its reserve.</param>
internal sealed record MemoryIsFull(ulong Call, bool IsExhausted) : CoordinationMessage(Call)
{
    public static readonly Form<MemoryIsFull> Form =
        Fields(Varint, Flag, (call, isExhausted) => new MemoryIsFull(call, isExhausted), m => (m.Call, m.IsExhausted));
}

/// <summary>From a primary without room to catch up: which items are removed? Answered by <see cref="RemovedReply"/>.</summary>
/// <param name="Call">Returned with the answer.</param>
/// <param name="Clock">The durable clock of the sender.</param>
/// <param name="Keys">Some of its items.</param>
internal sealed record RemovedRequest(ulong Call, DotSet Clock, IReadOnlyList<NamedItems> Keys) : CoordinationMessage(Call)
{
    public static readonly Form<RemovedRequest> Form = Fields(
        Varint, DotSet.Form, ListOf(NamedItems.Form),
        (call, clock, keys) => new RemovedRequest(call, clock, keys), m => (m.Call, m.Clock, m.Keys));
}

/// <summary>The items of a <see cref="RemovedRequest"/> that clients have removed.</summary>
/// <param name="Call">From the request.</param>
/// <param name="Places">Their places in the request, counted over all its keys.</param>
internal sealed record RemovedReply(ulong Call, IReadOnlyList<int> Places) : CoordinationMessage(Call)
{
    public static readonly Form<RemovedReply> Form = Fields(
        Varint, ListOf(Number(0, int.MaxValue, "the place of an item")),
        (call, places) => new RemovedReply(call, places), m => (m.Call, m.Places));
}
