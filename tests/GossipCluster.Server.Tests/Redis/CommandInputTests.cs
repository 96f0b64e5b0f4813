using System.IO.Pipelines;
using GossipCluster.Node.Redis;

namespace GossipCluster.Node.Tests.Redis;

public sealed class CommandInputTests
{
    /// <summary>Otherwise a refusal would say UNAVAILABLE, and clients repeat a command only after TRYAGAIN.</summary>
    [Fact]
    public async Task A_stop_of_the_node_does_not_count_as_a_further_command()
    {
        using var stopping = new CancellationTokenSource();
        var pipe = new Pipe();

        // Small commands do not ask for memory.
        var input = new CommandInput(pipe.Reader, new RedisMemory(room: null!, bodies: null!), TimeProvider.System, stopping.Token);
        await pipe.Writer.WriteAsync("*1\r\n$4\r\nPING\r\n"u8.ToArray(), TestContext.Current.CancellationToken);
        input.Take(await input.WaitAsync());
        Assert.NotNull(input.Next(bytesMax: 100));

        await stopping.CancelAsync();

        Assert.False(input.HasMore);
    }
}
