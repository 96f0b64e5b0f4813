using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>Writes increments as 0.3 did: each share replaces the last one of its node, and has no chain.</summary>
internal static class OldShares
{
    public static void StageCount(OperationStager stager, double by)
    {
        var total = (long)by;
        foreach (ref readonly var item in stager.Cursor.Items)
        {
            if (!stager.Cursor.IsOwnShare(item) || Share.Is(item.Payload) || Subtotal.Is(item.Payload)) continue;
            if (!stager.Cursor.IsRemoved(item)) total += new WireReader(item.Payload).ReadSigned();
            stager.Writer.Supersede(item);
        }

        stager.Writer.Payload.WriteSigned(total);
        stager.Writer.Add();
    }

    public static void StageScore(OperationStager stager, double by)
    {
        var total = by;
        foreach (ref readonly var item in stager.Cursor.Items)
        {
            if (!stager.Cursor.IsOwnShare(item) || Share.Is(item.Payload) || ScorePart.Of(item).Timestamp is not null) continue;
            if (!stager.Cursor.IsRemoved(item)) total += ScorePart.Of(item).Number;
            stager.Writer.Supersede(item);
        }

        stager.Writer.Payload.WriteBytes(new ScorePart(total, null).ToBytes());
        stager.Writer.Add();
    }
}
