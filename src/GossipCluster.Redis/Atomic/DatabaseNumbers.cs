namespace GossipCluster.Redis.Atomic;

/// <summary>Numbers of databases in the arguments of commands. A client of the atomic port calls the first atomic database 0.</summary>
public static class DatabaseNumbers
{
    /// <summary>How many plain databases there are. As many atomic ones follow them.</summary>
    public const int FirstAtomic = 16;

    private const int CopyOptionsStart = 3;

    /// <summary>Reads the number of one of so many databases.</summary>
    public static int Read(Arguments args, int count = 2 * FirstAtomic)
    {
        ArgumentNullException.ThrowIfNull(args);
        var number = args.NextInteger(int.MinValue, int.MaxValue);
        return number >= 0 && number < count ? (int)number : throw new RedisCommandException("ERR DB index is out of range");
    }

    /// <summary>The words of a command from the atomic port, with the numbers that buckets have. It may use those too.</summary>
    public static IReadOnlyList<ReadOnlyMemory<byte>> FromAtomicPort(string command, IReadOnlyList<ReadOnlyMemory<byte>> words) =>
        command == "COPY" ? [.. words.Take(CopyOptionsStart), .. words.Skip(CopyOptionsStart).Select(Renumber)] : words;

    private static ReadOnlyMemory<byte> Renumber(ReadOnlyMemory<byte> word) =>
        RedisText.IntegerOf(word.Span) is long number and >= 0 and < FirstAtomic ? RedisText.WordOf(FirstAtomic + number) : word;
}
