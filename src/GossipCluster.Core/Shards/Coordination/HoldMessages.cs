using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>From the first primary to the others: begin no write to these keys. Answered by <see cref="HoldReply"/>.</summary>
internal sealed record HoldRequest(ulong Call, IReadOnlyList<Key> Keys) : CoordinationMessage(Call)
{
    public const int KeysMax = 32;

    public static readonly Form<HoldRequest> Form =
        Fields(Varint, ListOf(Key.Form, KeysMax), (call, keys) => new HoldRequest(call, keys), m => (m.Call, m.Keys));
}

/// <summary>The keys are held, and the clock has all earlier writes of the sender.</summary>
internal sealed record HoldReply(ulong Call, DotSet Clock) : CoordinationMessage(Call)
{
    public static readonly Form<HoldReply> Form =
        Fields(Varint, DotSet.Form, (call, clock) => new HoldReply(call, clock), m => (m.Call, m.Clock));
}

/// <summary>The writes to the held keys may go on once the receiver has this clock. No answer.</summary>
internal sealed record HoldEnd(ulong Call, DotSet Clock) : CoordinationMessage(Call)
{
    public static readonly Form<HoldEnd> Form =
        Fields(Varint, DotSet.Form, (call, clock) => new HoldEnd(call, clock), m => (m.Call, m.Clock));
}
