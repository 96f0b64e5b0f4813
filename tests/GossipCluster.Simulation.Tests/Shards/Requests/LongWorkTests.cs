using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Atomic;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Shards.Requests;

/// <summary>Slices are tiny and slow here, so that a few hundred elements take more than twice the timeout of 2 s.</summary>
public sealed class LongWorkTests
{
    private static readonly string Elements = string.Join(' ', Enumerable.Range(0, 400));

    private readonly Story _story = new(change: plan => plan with
    {
        HasAtomicBucket = true, Replica = new() { SliceBytes = 100 }, SliceInterval = TimeSpan.FromMilliseconds(10),
    });

    [Fact]
    public void A_long_command_gets_its_result_through_another_node_and_so_does_the_one_behind_it()
    {
        var push = new BucketCall(_story.World, $"RPUSH jobs {Elements}") { Name = "push" }.SendTo(_story.C);
        _story.Wait(.1);
        var count = new BucketCall(_story.World, "LLEN jobs").SendTo(_story.B);

        AwaitLong(() => push.Reply is not null && count.Reply is not null);

        Assert.Equal(["400", "400"], [.. push.Seen, .. count.Seen]);
        Assert.InRange(push.End - push.Start, TimeSpan.FromSeconds(4), TimeSpan.FromMinutes(1));
    }

    [Fact]
    public void A_long_plain_write_gets_its_result()
    {
        var push = new Call(_story.World, "key", $"RPUSH {Elements}", Deciding.Never).SendTo(_story.B);

        AwaitLong(() => push.Reply is not null);

        Assert.True(push.IsAnswered, push.Reply?.ToString());
        Assert.InRange(push.End - push.Start, TimeSpan.FromSeconds(4), TimeSpan.FromMinutes(1));
    }

    [Fact]
    public void The_next_proposer_runs_a_long_command_once_if_the_first_dies_during_the_work()
    {
        var push = new BucketCall(_story.World, $"RPUSH jobs {Elements}") { Name = "push" }.SendTo(_story.C);
        _story.Wait(4);
        Assert.Null(push.Reply);

        _story.A.Crash("is killed");
        AwaitLong(() => push.Reply is not null);

        Assert.Equal(["400"], push.Seen);
    }

    [Fact]
    public void Work_that_only_waits_for_a_slow_disk_earns_no_time()
    {
        var outsider = _story.World.Nodes.Single(node => !_story.World.Rings[0].Contains(node.Name));
        var extensions = _story.World.Net.Hold(message => message.Content is CoordinationMessage.Extended);
        foreach (var node in _story.World.Nodes) node.DiskFault = DiskFault.IsSlow;
        new Call(_story.World, "key", "RPUSH first", Deciding.Never).SendTo(outsider);
        _story.Wait(.05);

        var push = new Call(_story.World, "key", "RPUSH 1 2 3 4 5 6 7 8 9 10", Deciding.Never).SendTo(outsider);
        AwaitLong(() => push.Reply is not null);

        Assert.Equal(0, extensions.Count);
    }

    private void AwaitLong(Func<bool> isOver)
    {
        for (var seconds = 0; seconds < 60 && !isOver(); seconds++) _story.Wait(1);
    }
}
