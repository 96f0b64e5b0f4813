using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>What a reset of a counter or score has seen. Its path is 05 and the path of the shares (see <c>ShareRules</c>).</summary>
/// <remarks>
/// <code>
/// payload := 02 chain tally       so much of this chain was reset
///          | 03 clock             all folds with a clock inside this one were reset
/// </code>
/// </remarks>
public static class ResetNote
{
    private const byte OfChain = 2;
    private const byte OfFolds = 3;

    /// <summary>True for an item that is such a note.</summary>
    public static bool Is(ReadOnlySpan<byte> path, ReadOnlySpan<byte> payload) =>
        path[1] == ItemPath.Removed && payload[0] is OfChain or OfFolds;

    internal static bool IsValid(ReadOnlySpan<byte> payload)
    {
        if (payload is [OfFolds, ..]) return DotSet.TryRead(payload[1..], out _, out _);
        var reader = new WireReader(payload);
        if (reader.ReadByte() != OfChain) return false;
        Chain.Read(ref reader);
        Tally.Read(ref reader);
        return reader.AtEnd;
    }

    /// <summary>The path of the notes about the shares at a path.</summary>
    internal static byte[] PathFor(ReadOnlySpan<byte> shares) => [shares[0], ItemPath.Removed, .. shares[1..]];

    /// <summary>The path of the shares that a note is about.</summary>
    public static byte[] SharesOf(ReadOnlySpan<byte> note) => [note[0], .. note[2..]];

    /// <summary>The chain that a note is about, and how much of it was reset; null for other notes.</summary>
    internal static (Chain Chain, Tally Seen)? ChainOf(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload);
        return reader.ReadByte() == OfChain ? (Chain.Read(ref reader), Tally.Read(ref reader)) : null;
    }

    /// <summary>The clock of a note about folds; null for other notes.</summary>
    internal static DotSet? ClockOf(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload);
        return reader.ReadByte() == OfFolds ? DotSet.Read(ref reader) : null;
    }

    internal static void Write(WireWriter payload, Chain chain, Tally seen)
    {
        payload.WriteByte(OfChain);
        chain.Write(payload);
        seen.Write(payload);
    }

    internal static void Write(WireWriter payload, DotSet clock)
    {
        payload.WriteByte(OfFolds);
        clock.Write(payload);
    }

    /// <summary>The share at a path, with the newest of its base and the notes of its chain as its base.</summary>
    internal static Share Apply(ItemTree tree, ReadOnlySpan<byte> path, Share share)
    {
        foreach (ref readonly var note in tree.At(PathFor(path)))
        {
            if (ChainOf(note.Payload) is not var (chain, seen) || chain != share.Chain) continue;
            if (seen.Position > share.Base.Position) share = share with { Base = seen };
        }

        return share;
    }

    /// <summary>True if a reset has seen all that a fold with this clock contains.</summary>
    internal static bool HidesFold(ItemTree tree, ReadOnlySpan<byte> path, DotSet clock, ReplicaTable table)
    {
        foreach (ref readonly var note in tree.At(PathFor(path)))
        {
            if (ClockOf(note.Payload) is { } seen && table.Resolve(seen).Dominates(table.Resolve(clock))) return true;
        }

        return false;
    }
}
