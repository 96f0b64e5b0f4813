using System.IO.Pipelines;
using GossipCluster.Node.Network;

namespace GossipCluster.Node.Tests.Network;

public sealed class MessagePipeTests
{
    private const int MessageBytesMax = 1 << 20;

    private readonly Pipe _wire = new(new PipeOptions(useSynchronizationContext: false));
    private readonly MessagePipe _pipe;

    public MessagePipeTests() => _pipe = new MessagePipe(_wire.Reader, _wire.Writer, MessageBytesMax, () => { });

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_peer_that_does_not_read_blocks_nobody_and_later_gets_everything_in_order()
    {
        var (body, sent) = (new byte[MessageBytesMax - 1], 0);
        while (sent < 100 && _pipe.TrySend([(byte)sent, .. body])) sent++;

        Assert.InRange(sent, 2, (MessagePipe.BacklogBytesMax / MessageBytesMax) + 2);
        for (var number = 0; number < sent; number++) Assert.Equal(number, (await _pipe.ReceiveAsync())![0]);
        Assert.True(_pipe.TrySend(body));
    }

    [Theory]
    [InlineData(MessageBytesMax + 1)]
    [InlineData(int.MaxValue)]
    [InlineData(-1)]
    public async Task An_invalid_length_ends_the_connection_before_the_message_arrives(int length)
    {
        await _wire.Writer.WriteAsync(BitConverter.GetBytes(length), Cancel);

        Assert.Null(await _pipe.ReceiveAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(30), Cancel));
    }

    [Fact]
    public async Task A_message_that_is_cut_short_is_not_delivered()
    {
        await _wire.Writer.WriteAsync(new byte[] { 1, 0, 0, 0, 7, 2, 0, 0, 0, 8 }, Cancel);
        await _wire.Writer.CompleteAsync();

        Assert.Equal([7], await _pipe.ReceiveAsync());
        Assert.Null(await _pipe.ReceiveAsync());
    }
}
