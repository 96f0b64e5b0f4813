using System.Numerics;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Core.Data.Redis.Bitmaps;

/// <summary>BITOP. Shorter and missing sources count as filled up with zeros.</summary>
internal static class BitOperation
{
    /// <summary>Replaces a key with a result, or deletes it if that is empty. Replies with the length.</summary>
    public const string StoreCommand = "BIT.STORE";

    private delegate Vector<byte> Operator(Vector<byte> result, Vector<byte> source);

    public static PlannedCommand Command => new("BITOP", -4, KeyUse.Write, Plan) { Keys = (2, -1, 1), Stores = true };

    public static async Sliced<RedisReply> Store(KeyDraft key, Arguments args)
    {
        var result = args.Next();
        if (result.IsEmpty) await key.Delete();
        else await StringCommands.Replace(key, key.DefaultTimeToLive, result);
        return Of(result.Length);
    }

    private static KeyPlan Plan(Arguments args)
    {
        var name = args.NextWord();
        var target = args.Next();
        Operator apply = name switch
        {
            "AND" => static (result, source) => result & source,
            "OR" => static (result, source) => result | source,
            "XOR" => static (result, source) => result ^ source,
            "NOT" when args.Left == 1 => static (_, source) => ~source,
            "NOT" => throw new RedisCommandException("ERR BITOP NOT must be called with a single source key."),
            _ => throw RedisCommandException.Syntax,
        };
        var start = name == "AND" ? byte.MaxValue : byte.MinValue;
        return new KeyPlan(KeyStep.Each("GET", args.Rest()), (values, slicer) => Combine(values, start, apply, slicer))
        {
            Then = result => KeyPlan.Of(KeyStep.Of(StoreCommand, target, WordOf(result))),
        };
    }

    private static async Sliced<RedisReply> Combine(RedisReply[] values, byte start, Operator apply, Slicer slicer)
    {
        var sources = Array.ConvertAll(values, value => value is Bulk text ? text.Bytes : default);
        var length = sources.Max(source => source.Length);
        var result = new byte[length + Vector<byte>.Count];

        // After the shortest source, AND has only zeros. Zeros change nothing in the other operations, so no source is filled up.
        result.AsSpan(0, sources.Min(source => source.Length)).Fill(start);
        foreach (var source in sources)
        {
            Apply(apply, result, source.Span);
            await slicer.Visit(Slicer.LookupBytes + source.Length);
        }

        return new Bulk(result.AsMemory(0, length));
    }

    private static void Apply(Operator apply, Span<byte> result, ReadOnlySpan<byte> source)
    {
        var width = Vector<byte>.Count;
        var whole = source.Length - (source.Length % width);
        Span<byte> rest = stackalloc byte[width];
        rest.Clear();
        source[whole..].CopyTo(rest);
        for (var at = 0; at <= whole; at += width)
        {
            var operand = new Vector<byte>(at < whole ? source[at..] : rest);
            apply(new Vector<byte>(result[at..]), operand).CopyTo(result[at..]);
        }
    }
}
