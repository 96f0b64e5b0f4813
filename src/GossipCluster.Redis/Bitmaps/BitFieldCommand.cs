using System.Text;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Bitmaps;

/// <summary>BITFIELD and BITFIELD_RO. All steps are parsed before the first one runs.</summary>
internal static class BitFieldCommand
{
    // So few chunks are as small as any other write, and need no room.
    private const int FreeChunksMax = 16;

    private enum Verb
    {
        Get,
        Set,
        Increment,
    }

    /// <summary>No type, offset or number can be mistaken for these words.</summary>
    public static bool Writes(ReadOnlyMemory<byte>[] words) =>
        Array.Exists(words, word => Ascii.EqualsIgnoreCase(word.Span, "SET"u8) || Ascii.EqualsIgnoreCase(word.Span, "INCRBY"u8));

    public static async Sliced<RedisReply> Run(KeyDraft key, Arguments args, bool mayWrite)
    {
        var steps = await key.Slicer.ToList(Parse(args));
        var writes = steps.FindAll(step => step.Verb != Verb.Get);
        if (writes.Count > 0 && !mayWrite) throw new RedisCommandException("ERR BITFIELD_RO only supports the GET subcommand");

        var bitmap = new BitmapDraft(key);
        if (writes.Count > 0) bitmap.Reserve(writes.Max(step => step.Field.Offset + step.Field.Width));
        var chunkBytes = RoomForChunks(writes);
        key.Require(chunkBytes + ((steps.Count + 1) * Nil.Size));
        key.Room -= chunkBytes;

        var reply = await key.Many(steps.Select(step => Run(bitmap, step) is { } number ? Of(number) : Nil));
        await bitmap.Store();
        return reply;
    }

    private static long RoomForChunks(List<Step> writes)
    {
        var count = writes.DistinctBy(step => step.Field.Offset / Bitmap.BitsPerByte / BitmapLayout.ChunkBytes).Count();
        return count > FreeChunksMax ? (long)count * BitmapLayout.ChunkBytes * StringCommands.CopiesOfRewrite : 0;
    }

    private static long? Run(BitmapDraft bitmap, Step step)
    {
        var before = step.Field.Read(bitmap);
        if (step.Verb == Verb.Get) return before;
        if (step.Verb == Verb.Increment) return step.Field.Write(bitmap, (Int128)before + step.Operand, step.Overflow);

        // As in Redis, a negative number is too large for an unsigned field, and not too small.
        var wanted = step.Field.IsSigned ? (Int128)step.Operand : unchecked((ulong)step.Operand);
        return step.Field.Write(bitmap, wanted, step.Overflow) is null ? null : before;
    }

    private static IEnumerable<Step> Parse(Arguments args)
    {
        var overflow = Overflow.Wrap;
        while (args.Left > 0)
        {
            if (args.Take("OVERFLOW")) overflow = ParseOverflow(args);
            else yield return ParseStep(args, overflow);
        }
    }

    private static Overflow ParseOverflow(Arguments args) => args.NextWord() switch
    {
        "WRAP" => Overflow.Wrap,
        "SAT" => Overflow.Saturate,
        "FAIL" => Overflow.Fail,
        _ => throw new RedisCommandException("ERR Invalid OVERFLOW type specified"),
    };

    private static Step ParseStep(Arguments args, Overflow overflow)
    {
        var verb = args.NextWord() switch
        {
            "GET" when args.Left >= 2 => Verb.Get,
            "SET" when args.Left >= 3 => Verb.Set,
            "INCRBY" when args.Left >= 3 => Verb.Increment,
            _ => throw RedisCommandException.Syntax,
        };
        var field = BitField.Parse(args);
        return new Step(verb, field, verb == Verb.Get ? 0 : args.NextInteger(), overflow);
    }

    private sealed record Step(Verb Verb, BitField Field, long Operand, Overflow Overflow);
}
