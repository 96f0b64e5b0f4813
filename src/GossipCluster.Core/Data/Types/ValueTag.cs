using System.IO.Hashing;
using System.Runtime.InteropServices;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Types;

/// <summary>A hash of a value, which conditional writes compare. HTTP shows it as the ETag.</summary>
/// <remarks>
/// It uses no dots, so it is the same on all replicas and after a compaction of ids. Nodes of all versions must compute the same tag.
/// <para>
/// A version number would slow every plain write, and a deleted key has no place for one. The cost is that a check reads the whole value,
/// and misses a change that was undone. A retry finds the id of its write in the key, and succeeds without checking its condition again.
/// </para>
/// </remarks>
public static class ValueTag
{
    /// <summary>Matches every value. No value has this tag.</summary>
    public const ulong Any = 0;

    /// <summary>The tag of a value. That of a register also depends on when it was assigned.</summary>
    public static ulong Of(DataValue value) => Of(value, Slicer.Unlimited).GetResult();

    internal static async Sliced<ulong> Of(DataValue value, Slicer slicer)
    {
        var tag = await TypeDefinition.Of(value.Type).AddToTag((ulong)value.Type, value, slicer);
        return Math.Max(tag, Any + 1);
    }

    internal static async Sliced<ulong> Add(ulong tag, DataValue.Elements elements, Slicer slicer)
    {
        foreach (var element in elements.Items)
        {
            tag = Add(tag, element.Span);
            await slicer.Visit(sizeof(ulong) + element.Length);
        }

        return tag;
    }

    /// <summary>Mixes bytes into a tag.</summary>
    public static ulong Add(ulong tag, ReadOnlySpan<byte> bytes) => Add(tag, XxHash3.HashToUInt64(bytes));

    internal static ulong Add(ulong tag, Int128 number) =>
        XxHash3.HashToUInt64(MemoryMarshal.AsBytes<ulong>([tag, (ulong)number, (ulong)(number >> 64)]));
}
