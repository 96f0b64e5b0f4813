using System.Buffers;
using System.Text;
using GossipCluster.Core.Wire;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>Reads commands: arrays of bulk strings, or lines of words. It takes memory only for bytes that have arrived.</summary>
internal sealed class RespReader
{
    // An idle connection does not keep the list of its longest command.
    private const int WordsKeptMax = 256;

    private readonly List<ReadOnlyMemory<byte>> _words = [];
    private long _missing;
    private bool _isSkipping;

    // The remaining bytes of a skipped argument, including its line break.
    private long _skippedBytes;

    /// <summary>The size of the last command, or of the part that was read so far.</summary>
    public long Bytes { get; private set; }

    /// <summary>True if a command has begun.</summary>
    public bool IsInsideCommand => _missing > 0;

    /// <summary>The memory of the arguments that an incomplete command has so far.</summary>
    public long HeldBytes => _missing == 0 || _isSkipping ? 0 : Bytes - (_missing * RedisLimits.ArgumentOverhead);

    /// <summary>Drops the command that has begun. When its end has arrived, <see cref="Read"/> returns it without words.</summary>
    public void Skip()
    {
        _words.Clear();
        _isSkipping = true;
    }

    /// <summary>Removes what it reads from the input. Returns null if the command is incomplete.</summary>
    /// <exception cref="RedisCommandException">The bytes are no command, or it is too large. The connection cannot continue.</exception>
    public ReadOnlyMemory<byte>[]? Read(ref ReadOnlySequence<byte> input, int bytesMax)
    {
        var reader = new SequenceReader<byte>(input);
        var (consumed, isWhole) = (0L, false);
        while (!isWhole && TryReadPart(ref reader, bytesMax))
            (consumed, isWhole) = (reader.Consumed, _missing == 0 && (_words.Count > 0 || _isSkipping));
        input = input.Slice(consumed);
        if (!isWhole) return null;
        ReadOnlyMemory<byte>[] words = [.. _words];
        _words.Clear();
        _words.Capacity = Math.Min(_words.Capacity, WordsKeptMax);
        _isSkipping = false;
        return words;
    }

    private static RedisCommandException Malformed(string what) => new($"ERR Protocol error: {what}");

    private static bool TryReadLine(scoped ref SequenceReader<byte> reader, out ReadOnlySpan<byte> line)
    {
        var isWhole = reader.TryReadTo(out line, (byte)'\n');
        if ((isWhole ? line.Length : reader.Remaining) > RedisLimits.SmallCommandBytesMax) throw Malformed("too big inline request");
        line = line.TrimEnd((byte)'\r');
        return isWhole;
    }

    private bool TryReadPart(scoped ref SequenceReader<byte> reader, int bytesMax)
    {
        if (_skippedBytes > 0)
        {
            var bytes = Math.Min(_skippedBytes, reader.Remaining);
            reader.Advance(bytes);
            if ((_skippedBytes -= bytes) == 0) _missing--;
            return bytes > 0;
        }

        if (!TryReadLine(ref reader, out var line)) return false;
        if (_missing > 0) return TryReadArgument(ref reader, line, bytesMax);
        Begin(line, bytesMax);
        return true;
    }

    private void Begin(ReadOnlySpan<byte> line, int bytesMax)
    {
        Bytes = line.Length;
        if (line is [(byte)'*', .. var count])
        {
            _missing = RedisText.IntegerOf(count) is <= int.MaxValue and var number ? Math.Max(0, number) : throw Malformed("invalid multibulk length");
            RedisLimits.Check(Bytes += _missing * RedisLimits.ArgumentOverhead, bytesMax, "bytes in a command");
            return;
        }

        if (line.ContainsAny("\"'"u8)) throw Malformed("inline commands cannot have quotes. Use redis-cli.");
        foreach (var word in line.SplitAny(" \t"u8))
        {
            if (!line[word].IsEmpty) _words.Add(line[word].ToArray());
        }

        // A web page can make a browser send an HTTP request to this port, with commands in its body.
        if (_words is [var name, ..] && (Ascii.EqualsIgnoreCase(name.Span, "POST") || Ascii.EqualsIgnoreCase(name.Span, "Host:"))) throw Malformed("this port is for Redis clients, not for HTTP");
    }

    private bool TryReadArgument(scoped ref SequenceReader<byte> reader, ReadOnlySpan<byte> line, int bytesMax)
    {
        if (line is not [(byte)'$', .. var digits]) throw Malformed("expected '$'");
        var length = RedisText.IntegerOf(digits) is >= 0 and <= int.MaxValue and var number ? (int)number : throw Malformed("invalid bulk length");
        RedisLimits.Check(Bytes + length, bytesMax, "bytes in a command");
        if (_isSkipping)
        {
            (_skippedBytes, Bytes) = (length + 2, Bytes + length);
            return true;
        }

        if (reader.Remaining < length + 2) return false;
        var word = LargeBytes.New(length);
        reader.TryCopyTo(word);
        reader.Advance(length);
        if (!reader.IsNext("\r\n"u8, advancePast: true)) throw Malformed("a bulk string is longer than announced");
        _words.Add(word);
        (_missing, Bytes) = (_missing - 1, Bytes + length);
        return true;
    }
}
