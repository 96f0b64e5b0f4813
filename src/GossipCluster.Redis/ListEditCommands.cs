using System.Collections.Immutable;
using System.Numerics;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis;

/// <summary>Changes in the middle of a list. They choose positions, which two writers at once could both choose.</summary>
internal static class ListEditCommands
{
    private const DataType List = DataType.List;
    private const int MovedAtOnce = 10_000;
    private const int MovedBytesAtOnce = 2 << 20;

    // The distance between the positions of two appends.
    private static readonly BigInteger OneOrder = BigInteger.One << 96;

    public static KeyCommand[] All =>
    [
        new("LSET", 4, KeyUse.Edit, Set) { Grows = true, IsOnlyAtomic = true },
        new("LINSERT", 5, KeyUse.Edit, Insert) { Grows = true, IsOnlyAtomic = true },
    ];

    private static async Sliced<RedisReply> Set(KeyDraft key, Arguments args)
    {
        if (!key.Exists) throw new RedisCommandException("ERR no such key");

        var members = await key.Members(List);
        var index = args.NextInteger();
        if (index < 0) index += members.Count;
        if (index < 0 || index >= members.Count) throw new RedisCommandException("ERR index out of range");

        await key.Update(new Operation.UpdateList([], []) { Put = [(members[(int)index].Name, args.Next())] });
        return RedisReply.Ok;
    }

    private static async Sliced<RedisReply> Insert(KeyDraft key, Arguments args)
    {
        var isAfter = args.Take("AFTER");
        if (!isAfter && !args.Take("BEFORE")) throw RedisCommandException.Syntax;

        var pivot = args.Next();
        var value = args.Next();
        var members = await key.Members(List);
        if (members.IsEmpty) return RedisReply.Of(0);
        if (await ListSearch.Find(key, pivot, fromEnd: false, countMax: 1) is not [var found]) return RedisReply.Of(-1);

        var index = members.IndexOf(found);
        if (isAfter) index++;
        if (index == 0) await key.Update(new Operation.UpdateList([value], []));
        else await InsertAt(key, members, index, value);
        return RedisReply.Of(members.Count + 1);
    }

    /// <summary>
    /// If the neighbours leave no room, the following elements move apart: twice as many each time, until there is enough.
    /// </summary>
    private static async Sliced InsertAt(KeyDraft key, ImmutableSortedSet<ScoredMember> members, int index, ReadOnlyMemory<byte> value)
    {
        var lower = NumberOf(members[index - 1]);
        var movedCount = 0;
        while (StepFor(movedCount) <= movedCount) movedCount = Math.Min(members.Count - index, Math.Max(1, 2 * movedCount));

        var step = StepFor(movedCount);
        var moved = await key.Slicer.ToList(members.Between((index, index + movedCount)));
        var values = await key.Slicer.ToList(moved.Select(member => Collections.ValueOf(key, List, member)));
        key.Work += values.Sum(element => element.Size);
        await Collections.Remove(key, List, moved);

        var elements = values.Select(RedisReply.WordOf).Prepend(value);
        await Put(key, elements.Select((element, i) => (PositionOf(lower + (step * (i + 1))), element)));

        BigInteger StepFor(int count)
        {
            var upper = index + count < members.Count ? NumberOf(members[index + count]) : NumberOf(members[^1]) + OneOrder;
            return (upper - lower) / (count + 2);
        }
    }

    /// <summary>Stays within the limits of one operation.</summary>
    private static async Sliced Put(KeyDraft key, IEnumerable<(ReadOnlyMemory<byte> Position, ReadOnlyMemory<byte> Value)> elements)
    {
        foreach (var some in elements.InChunks(MovedAtOnce, MovedBytesAtOnce, element => element.Value.Length))
        {
            await key.Refresh();
            await key.Update(new Operation.UpdateList([], []) { Put = some });
        }
    }

    private static BigInteger NumberOf(ScoredMember member) => new(member.Name.Span, isUnsigned: true, isBigEndian: true);

    private static ReadOnlyMemory<byte> PositionOf(BigInteger number)
    {
        var digits = number.ToByteArray(isUnsigned: true, isBigEndian: true);
        var position = new byte[ItemPath.PositionBytes];
        digits.CopyTo(position, position.Length - digits.Length);
        return position;
    }
}
