using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.KeyUse;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Bitmaps;

/// <summary>Commands on the bits of a string. A write replaces whole chunks, so it must decide, or it could undo another one.</summary>
internal static class BitCommands
{
    private const string Decided = "Writes decide. A string has at most 33,554,432 bits.";

    // Redis accepts these offsets, so reads do too.
    private const long OffsetMax = uint.MaxValue;

    // With Decides instead of DecidesWith, a small bitmap would count as a lock, which is never evicted.
    public static KeyCommand[] All =>
    [
        new("GETBIT", 3, Read, (key, args) => GetBit(key, args)),
        new("SETBIT", 4, Edit, SetBit, Decided) { Grows = true, DecidesWith = _ => true },
        new("BITCOUNT", -2, Read, BitSearch.Count),
        new("BITPOS", -3, Read, BitSearch.Find),
        new("BITFIELD", -2, Edit, (key, args) => BitFieldCommand.Run(key, args, mayWrite: true), Decided)
        {
            Grows = true,
            DecidesWith = BitFieldCommand.Writes,
        },
        new("BITFIELD_RO", -2, Read, (key, args) => BitFieldCommand.Run(key, args, mayWrite: false)),
        new(BitOperation.StoreCommand, -4, Edit, BitOperation.Store) { Grows = true, DecidesWith = _ => true },
    ];

    /// <summary>Parses the offset of a bit, which is given in units of so many bits.</summary>
    public static long OffsetOf(ReadOnlySpan<byte> word, int unit = 1) =>
        RedisText.IntegerOf(word) is long number and >= 0 && number <= OffsetMax / unit
            ? number * unit
            : throw new RedisCommandException("ERR bit offset is not an integer or out of range");

    private static RedisReply GetBit(KeyDraft key, Arguments args)
    {
        var offset = OffsetOf(args.Next().Span);
        return Of(new BitmapDraft(key).Read(offset, width: 1) == 1);
    }

    private static async Sliced<RedisReply> SetBit(KeyDraft key, Arguments args)
    {
        var offset = OffsetOf(args.Next().Span);
        if (RedisText.IntegerOf(args.Next().Span) is not (long bit and (0 or 1)))
            throw new RedisCommandException("ERR bit is not an integer or out of range");

        var bitmap = new BitmapDraft(key);
        bitmap.Reserve(offset + 1);
        var before = bitmap.Read(offset, width: 1);
        bitmap.Write(offset, width: 1, (ulong)bit);
        await bitmap.Store();
        return Of(before == 1);
    }
}
