using System.Buffers;
using System.Text;
using CsCheck;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Redis;
using GossipCluster.Redis;

namespace GossipCluster.Node.Tests.Redis;

public sealed class RespReaderTests
{
    private static readonly Gen<string> Pieces = Gen.OneOf("*1\r\n$4\r\nPING\r\n", "*2\r\n", "$1\r\na\r\n", "$2\r\n\r\n\r\n", "GET k\r\n", "*0\r\n", "\r\n", "\n", "$", "*", "-1", "99");

    [Fact(DisplayName = "Any bytes give the same commands or the same error, however they are cut into packets")]
    public void Packets_do_not_matter() => Gen.Select(Pieces.Array[0, 8], Gen.Int[1, 9]).Sample(
        (pieces, size) => Assert.Equal(Read(string.Concat(pieces), int.MaxValue), Read(string.Concat(pieces), size)),
        iter: LongTests.Cases(5000));

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    [InlineData(100)]
    public void A_skipped_command_has_no_words_and_the_next_one_is_intact(int packetBytes)
    {
        var (reader, counts) = (new RespReader(), new List<int>());
        var input = new ReadOnlySequence<byte>("*4\r\n$3\r\nSET\r\n$9\r\nabc"u8.ToArray());
        Assert.Null(reader.Read(ref input, bytesMax: 1000));

        reader.Skip();
        foreach (var packet in "\r\n*1\r\n\r\n$0\r\n\r\n$1\r\nv\r\n*1\r\n$4\r\nPING\r\n"u8.ToArray().Chunk(packetBytes))
        {
            input = new ReadOnlySequence<byte>([.. input.ToArray(), .. packet]);
            while (reader.Read(ref input, bytesMax: 1000) is { } words) counts.Add(words.Length);
        }

        Assert.Equal([0, 1], counts);
    }

    private static List<string> Read(string text, int packetBytes)
    {
        var (reader, commands, input) = (new RespReader(), new List<string>(), ReadOnlySequence<byte>.Empty);
        try
        {
            foreach (var packet in Encoding.ASCII.GetBytes(text).Chunk(packetBytes))
            {
                input = new ReadOnlySequence<byte>([.. input.ToArray(), .. packet]);
                while (reader.Read(ref input, bytesMax: 1000) is { } words) commands.Add(string.Join('|', words.Select(word => Encoding.ASCII.GetString(word.Span))));
            }
        }
        catch (RedisCommandException error)
        {
            commands.Add(error.Message);
        }

        return commands;
    }
}
