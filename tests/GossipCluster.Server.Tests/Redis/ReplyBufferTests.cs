using System.IO.Pipelines;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Redis;
using GossipCluster.Redis;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Redis;

public sealed class ReplyBufferTests
{
    [Fact]
    public async Task A_client_that_never_reads_its_replies_is_disconnected()
    {
        var clock = new FakeTimeProvider();
        await using var connection = new Unread();
        var output = new ReplyBuffer(connection, MemoryOf(clock), clock);
        output.Add(new RedisReply.Bulk(new byte[1 << 20]));

        var drained = output.DrainAsync();
        Assert.False(connection.IsAborted);
        clock.Advance(RedisLimits.UnreadTimeMax);
        await drained;

        Assert.True(connection.IsAborted);
    }

    [Fact]
    public async Task A_message_for_many_subscribers_counts_once_and_the_one_that_is_furthest_behind_gives_way()
    {
        var memory = MemoryOf(TimeProvider.System);
        var connections = Enumerable.Range(0, 20).Select(_ => new Unread()).ToList();
        var outputs = connections.ConvertAll(connection => new ReplyBuffer(connection, memory, TimeProvider.System));

        // A 16th of the memory is 4 MiB.
        Publish(outputs);
        for (var message = 0; message < 6; message++) Publish(outputs[..1]);
        Assert.DoesNotContain(connections, connection => connection.IsAborted);

        Publish(outputs[..1]);

        Assert.Equal([connections[0]], connections.Where(connection => connection.IsAborted));
        outputs.ForEach(output => output.Abort());
        Assert.Equal(0, memory.Clients.Bytes);
        foreach (var connection in connections) await connection.DisposeAsync();

        void Publish(List<ReplyBuffer> subscribers)
        {
            var text = new byte[512 << 10];
            using var shared = memory.Clients.Share(text.Length);
            foreach (var output in subscribers) output.AddMessage(new RedisReply.Bulk(text), shared);
            memory.LimitMessages();
        }
    }

    private static RedisMemory MemoryOf(TimeProvider clock) => new(new MemoryRoom(() => (Free: 60 << 20, Total: 64 << 20), clock), null!);

    private sealed class Unread : DefaultConnectionContext, IDuplexPipe
    {
        private readonly Pipe _pipe = new();

        public Unread() => Transport = this;

        public PipeReader Input => _pipe.Reader;

        public PipeWriter Output => _pipe.Writer;

        public bool IsAborted { get; private set; }

        public override void Abort(ConnectionAbortedException abortReason) => IsAborted = true;
    }
}
