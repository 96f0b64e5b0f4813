using System.Diagnostics;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Types;

/// <summary>A hash of a value, which conditional writes compare. HTTP shows it as the ETag.</summary>
/// <remarks>
/// It uses no dots, so it is the same on all replicas and after a compaction of ids. Nodes of all versions must compute the same tag.
/// </remarks>
public static class ValueTag
{
    /// <summary>Matches every value. No value has this tag.</summary>
    public const ulong Any = 0;

    /// <summary>The tag of a value. That of a register also depends on when it was assigned.</summary>
    public static ulong Of(DataValue value) => Of(value, Slicer.Unlimited).GetResult();

    internal static async Sliced<ulong> Of(DataValue value, Slicer slicer)
    {
        var tag = (ulong)value.Type;
        switch (value)
        {
            case DataValue.Register register:
                for (var i = 0; i < register.Versions.Count; i++)
                    tag = Add(Add(tag, register.Versions[i].Timestamp), register.Versions[i].Value.Span);
                break;
            case DataValue.Elements elements:
                foreach (var element in elements.Items)
                {
                    tag = Add(tag, element.Span);
                    await slicer.Visit(sizeof(ulong) + element.Length);
                }

                break;
            case DataValue.Scores scores:
                foreach (var (name, score) in scores.Members)
                {
                    tag = Add(Add(tag, name.Span), BitConverter.DoubleToInt64Bits(score));
                    await slicer.Visit(sizeof(ulong) + name.Length);
                }

                break;
            case DataValue.Map map:
                foreach (var (name, field) in map.Fields)
                {
                    tag = Add(Add(tag, name.Bytes.Span), await Of(field, slicer));
                    await slicer.Visit(Slicer.LookupBytes);
                }

                break;
            case DataValue.Document document: tag = Add(tag, document.Json.Span); break;
            case DataValue.Counter counter: tag = Add(tag, counter.Sum); break;
            case DataValue.Flag flag: tag = Add(tag, flag.Enabled ? 1 : 0); break;
            case DataValue.Hll hll: tag = Add(tag, hll.Estimate); break;
            case DataValue.Limit limit: tag = Add(tag, limit.Remaining); break;
            default: throw new UnreachableException($"No tag for type {value.Type}.");
        }

        return Math.Max(tag, Any + 1);
    }

    private static ulong Add(ulong tag, ReadOnlySpan<byte> bytes) => Add(tag, XxHash3.HashToUInt64(bytes));

    private static ulong Add(ulong tag, Int128 number) =>
        XxHash3.HashToUInt64(MemoryMarshal.AsBytes<ulong>([tag, (ulong)number, (ulong)(number >> 64)]));
}
