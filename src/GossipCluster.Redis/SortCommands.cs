using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis;

/// <summary>Sorts the elements of one list, set or sorted set.</summary>
internal static class SortCommands
{
    private const string Difference =
        "The options `GET` and `STORE`, and patterns in `BY`, need an atomic database. `ALPHA` sorts by bytes, not by locale.";

    private static readonly Comparer<ScoredMember> Order = Comparer<ScoredMember>.Create((x, y) =>
        x.Score.CompareTo(y.Score) is not 0 and var order ? order : x.Name.Span.SequenceCompareTo(y.Name.Span));

    public static KeyCommand[] All => [new("SORT", -2, KeyUse.Read, Sort, Difference), new("SORT_RO", -2, KeyUse.Read, Sort, Difference)];

    private static async Sliced<RedisReply> Sort(KeyDraft key, Arguments args)
    {
        var (isDescending, isText, keepsOrder, offset, count) = (false, false, false, 0, -1);
        while (args.Left > 0)
        {
            switch (args.NextWord())
            {
                case "ASC": isDescending = false; break;
                case "DESC": isDescending = true; break;
                case "ALPHA": isText = true; break;
                case "LIMIT" when args.Left > 1:
                    offset = int.CreateSaturating(args.NextInteger());
                    count = int.CreateSaturating(args.NextInteger());
                    break;
                case "BY" when !args.Next().Span.Contains((byte)'*'): keepsOrder = true; break;
                case "BY" or "GET" or "STORE":
                    throw new RedisCommandException(
                        $"CROSSSLOT SORT can use only one key, so it has no GET, STORE or pattern in BY. {ScriptRefusals.Remedy}");
                default: throw RedisCommandException.Syntax;
            }
        }

        var type = key.View.Type is DataType.List or DataType.SortedSet ? key.View.Type.Value : DataType.Set;
        var elements = await key.Slicer.ToList((await key.Search(type))
            .Select(member => type == DataType.List ? ((Bulk)Collections.ValueOf(key, type, member)).Bytes : member.Name)
            .Select(bytes => new ScoredMember(bytes, isText || keepsOrder || bytes.IsEmpty ? 0 : ScoreOf(bytes.Span))));
        if (!keepsOrder) await key.Slicer.Sort(elements, Order);
        if (isDescending) elements.Reverse();
        return await key.Many(elements.Skip(offset).Take(count < 0 ? int.MaxValue : count).Select(element => new Bulk(element.Name)));
    }

    public static double ScoreOf(ReadOnlySpan<byte> text) =>
        FloatArgument.ScoreOf(FloatArgument.WithoutIndent(text))
        ?? throw new RedisCommandException("ERR One or more scores can't be converted into double");
}
