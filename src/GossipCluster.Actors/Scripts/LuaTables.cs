using System.Numerics;
using KeraLua;
using static GossipCluster.Actors.Scripts.LuaApi;

namespace GossipCluster.Actors.Scripts;

/// <summary>What depends on how a table is stored: in an array for the keys from 1 on, and in hashed slots for the others.</summary>
/// <remarks>
/// The API does not tell these sizes, so they are read from the head of the table, which is the same in all of Lua 5.4. Check that layout
/// whenever KeraLua is upgraded.
/// </remarks>
internal static unsafe class LuaTables
{
    // The head begins with a pointer and two bytes for the collector.
    private static readonly int FlagsOffset = nint.Size + 2;
    private static readonly int HashBitsOffset = nint.Size + 3;
    private static readonly int ArrayLimitOffset = nint.Size + 4;

    public static long ArraySize(nint state, int index)
    {
        const int LimitIsBelowSize = 0x80;
        var table = lua_topointer(state, index);
        var limit = *(uint*)(table + ArrayLimitOffset);
        return (table[FlagsOffset] & LimitIsBelowSize) == 0 ? limit : BitOperations.RoundUpToPowerOf2(limit);
    }

    public static long SlotCount(nint state, int index) => ArraySize(state, index) + (1L << lua_topointer(state, index)[HashBitsOffset]);

    /// <summary>The length as Lua 5.1 searches for it. In a table with holes, Lua 5.4 stops at another hole.</summary>
    public static long Length(nint state, int index)
    {
        long present = 0;
        var absent = ArraySize(state, index);
        if (absent == 0 || Has(state, index, absent))
        {
            present = absent;
            for (absent++; Has(state, index, absent); absent *= 2)
            {
                present = absent;
                if (absent > int.MaxValue / 2) return FirstBorder(state, index);
            }
        }

        while (absent - present > 1)
        {
            var middle = (present + absent) / 2;
            if (Has(state, index, middle)) present = middle;
            else absent = middle;
        }

        return present;
    }

    private static long FirstBorder(nint state, int index)
    {
        long length = 0;
        while (Has(state, index, length + 1)) length++;
        return length;
    }

    private static bool Has(nint state, int index, long key)
    {
        var type = lua_rawgeti(state, index, key);
        lua_settop(state, -2);
        return type != LuaType.Nil;
    }
}
