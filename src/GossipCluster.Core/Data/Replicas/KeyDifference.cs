using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The state of a large key for a peer that has most of it. Of the items that the peer has seen, it has only the dots.</summary>
/// <remarks>
/// It is version 2 of <see cref="KeyStates"/>, with one key. To sync a large key, both nodes read all of it. If the items that the peer
/// lacks exceed a message or a sixteenth of the heap, the peer needs a full transfer.
/// </remarks>
/// <param name="Key">The key.</param>
/// <param name="Tree">Its live items.</param>
/// <param name="Dots">Every dot of the key that the peer lacks, live or not.</param>
/// <param name="Clock">The clock of the sender.</param>
/// <param name="Basis">The clock of the peer.</param>
internal sealed record KeyDifference(Key Key, ItemTree Tree, DotSet Dots, DotSet Clock, DotSet Basis)
{
    /// <summary>Returns null if the record would be larger than <paramref name="bytesMax"/>.</summary>
    public async Sliced<Record?> TryEncode(ReplicaTable table, long bytesMax, Slicer slicer)
    {
        var kept = new DotBitmap();
        List<ItemView> added = [];
        var addedBytes = 0L;
        foreach (var slice in Tree.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (Basis.Contains(table[item.Slot], item.Counter))
                {
                    kept.Add(item.Slot, item.Counter);
                    continue;
                }

                added.Add(item);
                addedBytes += item.ByteCount + ItemCodec.OverheadBytesMax;
            }

            if (addedBytes + kept.WireBytesMax > bytesMax) return null;
            await slicer.Visit(slice.ByteCount);
        }

        var ids = new LocalIds(table);
        var body = new WireWriter((int)(addedBytes + kept.WireBytesMax));
        body.WritePrefixed(Key.Flat);
        ids.WriteDots(body, Dots);
        body.WriteCount(added.Count);
        foreach (var item in added)
        {
            ItemCodec.WriteItem(body, item, ids);
            await slicer.Visit(item.ByteCount);
        }

        kept.Write(body, ids);
        return KeyStates.RecordOf(KeyStates.VersionWithKeptDots, ids, Clock, Basis, count: 1, body.Written);
    }
}
