using GossipCluster.Actors.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Tests.Hosting;

public sealed class RehearsalTests
{
    [Fact]
    public void All_requests_of_a_rehearsal_succeed_so_that_it_runs_the_code_of_real_ones() => Assert.Collection(
        new Rehearsal().Run(),
        add => Assert.IsType<WriteReply.Written>(add),
        increment => Assert.IsType<WriteReply.Written>(increment),
        decision => Assert.IsType<WriteReply.Written>(decision),
        read => Assert.IsType<ReadReply.Found>(read));
}
