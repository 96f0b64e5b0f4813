using System.Numerics;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Bitmaps;

/// <summary>BITOP. Shorter and missing sources count as filled up with zeros.</summary>
internal static class BitOperation
{
    /// <summary>Replaces a key with a result, or deletes it if that is empty. Replies with the length.</summary>
    public const string StoreCommand = "BIT.STORE";

    private delegate Vector<byte> Operator(Vector<byte> result, Vector<byte> source);

    public static PlannedCommand Command => new("BITOP", -4, KeyUse.Write, Plan) { Keys = (2, -1, 1), Stores = true };

    /// <summary>The arguments are the operator, how often the key itself is a source, and the result of any other sources.</summary>
    public static async Sliced<RedisReply> Store(KeyDraft key, Arguments args)
    {
        var name = args.NextWord();
        var ownCount = args.NextInteger();
        var result = ownCount > 0 ? await CombineWithOwn(key, name, ownCount, args.Rest()) : args.Next();
        if (result.IsEmpty) await key.Delete();
        else await StringCommands.Replace(key, key.DefaultTimeToLive, result);
        return Of(result.Length);
    }

    /// <summary>A target that is also a source is read in the decision that writes it. Otherwise it could lose bits in between.</summary>
    private static KeyPlan Plan(Arguments args)
    {
        var name = args.NextWord();
        _ = OperatorOf(name);
        var target = args.Next();
        var sources = args.Rest();
        if (name == "NOT" && sources.Length > 1) throw new RedisCommandException("ERR BITOP NOT must be called with a single source key.");

        var others = Array.FindAll(sources, source => !source.Span.SequenceEqual(target.Span));
        var store = KeyStep.Of(StoreCommand, target, RedisText.WordOf(name), RedisText.WordOf(sources.Length - others.Length));
        if (others.Length == 0) return new KeyPlan([], (_, _) => Ok) { Then = _ => KeyPlan.Of(store) };

        return new KeyPlan(KeyStep.Each("GET", others), CombineOthers)
        {
            Then = result => KeyPlan.Of(store with { Args = [.. store.Args, WordOf(result)] }),
        };

        async Sliced<RedisReply> CombineOthers(RedisReply[] values, Slicer slicer) =>
            new Bulk(await Combine(name, Array.ConvertAll(values, value => value is Bulk text ? text.Bytes : default), slicer));
    }

    private static Operator OperatorOf(string name) => name switch
    {
        "AND" => static (result, source) => result & source,
        "OR" => static (result, source) => result | source,
        "XOR" => static (result, source) => result ^ source,
        "NOT" => static (_, source) => ~source,
        _ => throw RedisCommandException.Syntax,
    };

    private static Sliced<ReadOnlyMemory<byte>> CombineWithOwn(KeyDraft key, string name, long ownCount, ReadOnlyMemory<byte>[] others)
    {
        var bitmap = Bitmap.Of(key);
        var own = bitmap.Read(key, 0, bitmap.Length);
        key.Work += own.Length;

        // In every operation, three equal sources have the effect of one.
        ReadOnlyMemory<byte>[] sources = long.IsOddInteger(ownCount) ? [own, .. others] : [own, own, .. others];
        return Combine(name, sources, key.Slicer);
    }

    private static async Sliced<ReadOnlyMemory<byte>> Combine(string name, ReadOnlyMemory<byte>[] sources, Slicer slicer)
    {
        var apply = OperatorOf(name);
        var length = sources.Max(source => source.Length);
        var result = LargeBytes.New(length + Vector<byte>.Count);

        // After the shortest source, AND has only zeros. Zeros change nothing in the other operations, so no source is filled up.
        if (name == "AND") result.AsSpan(0, sources.Min(source => source.Length)).Fill(byte.MaxValue);
        foreach (var source in sources)
        {
            Apply(apply, result, source.Span);
            await slicer.Visit(Slicer.LookupBytes + source.Length);
        }

        return result.AsMemory(0, length);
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
