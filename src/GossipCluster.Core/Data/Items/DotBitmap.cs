using System.Runtime.InteropServices;

namespace GossipCluster.Core.Data.Items;

/// <summary>
/// A set of dots in any order, one bit for each, in words of 64 bits. A dot without neighbours takes about 40 bytes, a dense range less
/// than one byte for each dot.
/// </summary>
internal sealed class DotBitmap
{
    private readonly Dictionary<(int Slot, long Word), ulong> _words = [];

    /// <summary>Adds a dot. Returns false if it is in the set already.</summary>
    public bool Add(int slot, long counter)
    {
        ref var word = ref CollectionsMarshal.GetValueRefOrAddDefault(_words, (slot, counter >> 6), out _);
        var before = word;
        word |= 1UL << (int)counter;
        return word != before;
    }

    /// <summary>True if the set contains the dot.</summary>
    public bool Contains(int slot, long counter) => _words.TryGetValue((slot, counter >> 6), out var word) && (word & (1UL << (int)counter)) != 0;
}
