using System.Text;

namespace GossipCluster.Redis;

/// <summary>Reads the arguments of a command from left to right. Invalid ones throw <see cref="RedisCommandException"/>.</summary>
/// <param name="words">The name of the command, then its arguments.</param>
public sealed class Arguments(IReadOnlyList<ReadOnlyMemory<byte>> words)
{
    internal const string NotInteger = "ERR value is not an integer or out of range";
    internal const string NotFloat = "ERR value is not a valid float";

    // Longer than any name or option. Errors repeat such words.
    private const int WordBytesMax = 64;

    private IReadOnlyList<ReadOnlyMemory<byte>> _words = words;
    private int _next = 1;

    /// <summary>The name of the command, as the client wrote it.</summary>
    public string Name => _words.Count == 0 ? string.Empty : WordOf(_words[0].Span);

    /// <summary>How many arguments were not read yet.</summary>
    public int Left => _words.Count - _next;

    /// <summary>The name and all arguments.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Words => _words;

    /// <summary>The beginning of a word as the client wrote it, for an error.</summary>
    public static string TextOf(ReadOnlyMemory<byte> word) => WordOf(word.Span);

    /// <summary>Reads any bytes.</summary>
    public ReadOnlyMemory<byte> Next() => Left > 0 ? _words[_next++] : throw RedisCommandException.Syntax;

    /// <summary>Reads an option or a subcommand, in capitals.</summary>
    public string NextWord() => WordOf(Next().Span).ToUpperInvariant();

    /// <summary>Reads an integer of 64 bits.</summary>
    public long NextInteger() => RedisText.IntegerOf(Next().Span) ?? throw new RedisCommandException(NotInteger);

    /// <summary>Reads an integer within bounds. The error has the wording of Redis 7.0.</summary>
    public long NextInteger(long min, long max) => NextInteger() is var number && number >= min && number <= max
        ? number
        : throw new RedisCommandException(FormattableString.Invariant($"ERR value is out of range, value must between {min} and {max}"));

    /// <summary>Reads an option if it comes next.</summary>
    public bool Take(string option)
    {
        var isNext = Left > 0 && Ascii.EqualsIgnoreCase(_words[_next].Span, option);
        if (isNext) _next++;
        return isNext;
    }

    /// <summary>Reads all remaining arguments.</summary>
    public ReadOnlyMemory<byte>[] Rest() => Next(Left);

    /// <summary>Reads so many arguments.</summary>
    public ReadOnlyMemory<byte>[] Next(long count)
    {
        var next = new ReadOnlyMemory<byte>[count <= Left ? count : throw RedisCommandException.Syntax];
        for (var i = 0; i < next.Length; i++) next[i] = Next();
        return next;
    }

    /// <summary>Reads a number, and then so many keys.</summary>
    public ReadOnlyMemory<byte>[] NextKeys() => Next(NextPositive("numkeys"));

    /// <summary>Reads an integer above 0. The name is for the error.</summary>
    public long NextPositive(string name) =>
        RedisText.IntegerOf(Next().Span) is long number and > 0 ? number
        : throw new RedisCommandException($"ERR {name} should be greater than 0");

    /// <summary>Reads all remaining arguments in twos.</summary>
    public IEnumerable<(ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Value)> Pairs() =>
        Left % 2 == 0 ? Rest().Chunk(2).Select(pair => (pair[0], pair[1])) : throw RedisCommandException.Arity(Name);

    /// <summary>Throws if an argument is left.</summary>
    public void End()
    {
        if (Left > 0) throw RedisCommandException.Syntax;
    }

    /// <summary>Throws unless the command has so many words, including its name. A negative number means at least so many.</summary>
    public void CheckArity(int arity)
    {
        if (arity < 0 ? _words.Count < -arity : _words.Count != arity) throw RedisCommandException.Arity(Name);
    }

    /// <summary>Begins to read another command.</summary>
    internal void Start(IReadOnlyList<ReadOnlyMemory<byte>> next) => (_words, _next) = (next, 1);

    internal double NextReal() => FloatArgument.Of(Next().Span) ?? throw new RedisCommandException(NotFloat);

    internal double NextScore() => FloatArgument.ScoreOf(Next().Span) ?? throw new RedisCommandException(NotFloat);

    /// <summary>Reads the number of an option for which 0 means no limit.</summary>
    internal int NextLimit(string option) => RedisText.IntegerOf(Next().Span) switch
    {
        null or < 0 => throw new RedisCommandException($"ERR {option} can't be negative"),
        0 => int.MaxValue,
        long limit => int.CreateSaturating(limit),
    };

    /// <summary>Reads the optional last argument of a command that pops.</summary>
    internal int? LastCount() => Left == 0 ? null
        : Left > 1 ? throw RedisCommandException.Syntax
        : RedisText.IntegerOf(Next().Span) is >= 0 and var count ? int.CreateSaturating(count)
        : throw new RedisCommandException("ERR value is out of range, must be positive");

    private static string WordOf(ReadOnlySpan<byte> bytes) => Encoding.ASCII.GetString(bytes[..Math.Min(bytes.Length, WordBytesMax)]);
}
