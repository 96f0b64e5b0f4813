using System.IO.Pipelines;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Node.Redis;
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
        var output = new ReplyBuffer(connection, null!, clock);
        output.Add(new RedisReply.Bulk(new byte[1 << 20]));

        var drained = output.DrainAsync();
        Assert.False(connection.IsAborted);
        clock.Advance(RedisLimits.UnreadTimeMax);
        await drained;

        Assert.True(connection.IsAborted);
    }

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
