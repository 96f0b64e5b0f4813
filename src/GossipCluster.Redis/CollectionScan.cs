using System.Diagnostics;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis;

/// <summary>HSCAN, SSCAN and ZSCAN.</summary>
/// <remarks>
/// Matches that do not fit into one reply come in pages. A page has a range of the hashes of the names, and the cursor is the start of the
/// next range. So a scan returns each member that exists throughout, whatever else changes.
/// </remarks>
internal static class CollectionScan
{
    private const long HashEnd = 1L << 32;
    private const int PageBytes = 16 << 20;
    private const long WholeBytesMax = KeyCommand.ReplyBytesMax - 1024;

    // The work of comparing a name.
    private const int MemberBytes = 16;

    public static async Sliced<RedisReply> Run(KeyDraft key, DataType type, Arguments args)
    {
        var cursor = ScanOptions.ReadCursor(args);
        var members = await key.Members(type);

        // Redis does not look at the options if the key is missing.
        var scan = key.Exists ? ScanOptions.Read(args, cursor, hasTypes: false) : new ScanOptions(cursor);
        key.Work += (long)MemberBytes * members.Count;

        var matches = await key.Slicer.ToList(members.Select(member => IsMatch(member) ? member : null));
        var bytes = await SizeOf(key, type, matches);
        var end = HashEnd;
        if (bytes > (scan.Cursor == 0 ? WholeBytesMax : PageBytes))
        {
            end = scan.Cursor + Math.Max(1, (HashEnd - scan.Cursor) / ((bytes / PageBytes) + 1));
            matches = await key.Slicer.ToList(matches.Select(member => HashOf(member) < end ? member : null));
        }

        var next = end < HashEnd ? end : 0;
        var found = await key.Many(matches.SelectMany(member => ReplyOf(key, type, member)));
        return RedisReply.Many([RedisReply.Of(RedisText.WordOf(next)), found]);

        bool IsMatch(ScoredMember member) =>
            (scan.Cursor == 0 || HashOf(member) >= scan.Cursor)
            && scan.Match?.Matches(Collections.NameOf(type, member).Bytes.Span) != false;
    }

    private static long HashOf(ScoredMember member) => (uint)Key.HashOf(member.Name.Span);

    private static async Sliced<long> SizeOf(KeyDraft key, DataType type, List<ScoredMember> members)
    {
        var bytes = 0L;
        foreach (var member in members)
        {
            bytes += ReplyOf(key, type, member).Sum(reply => reply.Size);
            await key.Slicer.Visit(Slicer.LookupBytes);
        }

        return bytes;
    }

    private static RedisReply[] ReplyOf(KeyDraft key, DataType type, ScoredMember member) => type switch
    {
        DataType.Set => [Collections.NameOf(type, member)],
        DataType.Map => [Collections.NameOf(type, member), Collections.ValueOf(key, type, member)],
        DataType.SortedSet => [Collections.NameOf(type, member), RedisReply.Of(RedisText.Format(member.Score))],
        _ => throw new UnreachableException($"No scan for {type}."),
    };
}
