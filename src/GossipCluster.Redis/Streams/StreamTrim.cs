namespace GossipCluster.Redis.Streams;

/// <summary>The options of XADD and XTRIM that remove old entries. With <c>~</c>, they go in blocks, as in Redis.</summary>
internal sealed class StreamTrim
{
    // The defaults of Redis.
    private const long RoughLimit = 10_000;
    internal const int BlockCount = 100;

    private bool _isRough;
    private long? _limit;

    public long? LengthMax { get; private set; }

    public StreamId? IdMin { get; private set; }

    public bool IsGiven => LengthMax is not null || IdMin is not null;

    /// <summary>How many entries to remove from a stream that has <paramref name="excess"/> too many.</summary>
    public int CountOf(long excess, int length)
    {
        var limit = !_isRough || _limit == 0 ? long.MaxValue : _limit ?? RoughLimit;
        var count = (int)Math.Clamp(excess, 0, limit);
        return _isRough && count < length ? count - (count % BlockCount) : count;
    }

    /// <summary>Reads an option if one comes next.</summary>
    public bool Take(Arguments args)
    {
        if (args.Left < 2) return false;
        if (args.Take("LIMIT")) _limit = NextCount(args, "LIMIT");
        else if (args.Take("MAXLEN")) LengthMax = NextCount(AfterMode(args), "MAXLEN");
        else if (args.Take("MINID")) IdMin = StreamId.Parse(AfterMode(args).Next().Span);
        else return false;
        return true;
    }

    /// <summary>Throws if the options do not fit together.</summary>
    public void Check(bool isRequired)
    {
        if (_limit is > 0 && !IsGiven) throw Syntax("LIMIT cannot be used without specifying a trimming strategy");
        if (isRequired && !IsGiven) throw Syntax("XTRIM must be called with a trimming strategy");
        if (_limit is not null && !_isRough) throw Syntax("LIMIT cannot be used without the special ~ option");
    }

    private static RedisCommandException Syntax(string reason) => new($"ERR syntax error, {reason}");

    private static long NextCount(Arguments args, string option) =>
        args.NextInteger() is >= 0 and var count ? count : throw new RedisCommandException($"ERR The {option} argument must be >= 0.");

    private Arguments AfterMode(Arguments args)
    {
        if (IsGiven) throw Syntax("MAXLEN and MINID options at the same time are not compatible");
        _isRough = args.Left > 1 && args.Take("~");
        if (!_isRough && args.Left > 1) args.Take("=");
        return args;
    }
}
