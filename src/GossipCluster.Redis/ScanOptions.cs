using System.Globalization;

namespace GossipCluster.Redis;

/// <summary>The arguments of SCAN and its relatives.</summary>
/// <param name="Cursor">Where to continue; 0 at the start.</param>
/// <param name="Match">The names to return; null for all.</param>
/// <param name="Count">About how many names to look at, at least 1.</param>
/// <param name="Type">The type of the keys to return; null for all.</param>
public sealed record ScanOptions(long Cursor, Glob? Match = null, long Count = 10, string? Type = null)
{
    /// <summary>Reads all arguments of SCAN.</summary>
    public static ScanOptions Read(Arguments args) => Read(args, ReadCursor(args), hasTypes: true);

    /// <summary>Redis takes any unsigned number of 64 bits, also as a negative one. The largest ones are behind the end.</summary>
    internal static long ReadCursor(Arguments args)
    {
        var word = args.Next().Span;
        if (word.IsEmpty) return 0;

        var digits = word[0] is (byte)'+' or (byte)'-' ? word[1..] : word;
        if (!ulong.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var cursor))
            throw new RedisCommandException("ERR invalid cursor");
        return long.CreateSaturating(word[0] == '-' ? unchecked(0 - cursor) : cursor);
    }

    /// <summary>Reads the options after the cursor.</summary>
    internal static ScanOptions Read(Arguments args, long cursor, bool hasTypes)
    {
        var scan = new ScanOptions(cursor);
        while (args.Left > 0)
        {
            scan = args.NextWord() switch
            {
                "MATCH" => scan with { Match = new Glob(args.Next()) },
                "COUNT" when args.NextInteger() is > 0 and var count => scan with { Count = count },
                "TYPE" when hasTypes => scan with { Type = args.NextWord().ToLowerInvariant() },
                _ => throw RedisCommandException.Syntax,
            };
        }

        return scan;
    }
}
