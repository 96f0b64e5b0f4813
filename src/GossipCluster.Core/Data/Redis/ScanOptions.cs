namespace GossipCluster.Core.Data.Redis;

/// <summary>The arguments of SCAN and its relatives.</summary>
/// <param name="Cursor">Where to continue; 0 at the start.</param>
/// <param name="Match">The names to return; null for all.</param>
/// <param name="Count">About how many names to look at, at least 1.</param>
/// <param name="Type">The type of the keys to return; null for all.</param>
public sealed record ScanOptions(long Cursor, Glob? Match = null, long Count = 10, string? Type = null)
{
    /// <summary>Reads all remaining arguments.</summary>
    public static ScanOptions Read(Arguments args)
    {
        var scan = new ScanOptions(RedisText.IntegerOf(args.Next().Span) is >= 0 and var cursor ? cursor : throw new RedisCommandException("ERR invalid cursor"));
        while (args.Left > 0)
        {
            scan = args.NextWord() switch
            {
                "MATCH" => scan with { Match = new Glob(args.Next()) },
                "COUNT" when args.NextInteger() is > 0 and var count => scan with { Count = count },
                "TYPE" => scan with { Type = args.NextWord().ToLowerInvariant() },
                _ => throw RedisCommandException.Syntax,
            };
        }

        return scan;
    }
}
