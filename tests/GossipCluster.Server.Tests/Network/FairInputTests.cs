using System.IO.Pipelines;
using GossipCluster.Node.Network;

namespace GossipCluster.Node.Tests.Network;

public sealed class FairInputTests
{
    [Fact]
    public async Task A_connection_that_always_has_bytes_leaves_a_shared_thread_again_and_again()
    {
        var (pipe, cancel) = (new Pipe(), TestContext.Current.CancellationToken);
        var input = new FairInput(new Ends(pipe.Reader, pipe.Writer));
        await pipe.Writer.WriteAsync(new byte[1], cancel);

        for (var turn = 0; turn < 20; turn++) await await Task.Factory.StartNew(ReadUntilOnPoolAsync, cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        async Task ReadUntilOnPoolAsync()
        {
            // If the pool is faster than this thread, a turn is missed.
            for (var reads = 0; !Thread.CurrentThread.IsThreadPoolThread; reads++)
            {
                Assert.True(reads < 10_000 * FairInput.ReadsInTurn);
                input.AdvanceTo((await input.ReadAsync(cancel)).Buffer.Start);
            }
        }
    }

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
