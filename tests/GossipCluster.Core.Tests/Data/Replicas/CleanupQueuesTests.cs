using GossipCluster.Redis.Tests;

namespace GossipCluster.Core.Tests.Data.Replicas;

public sealed class CleanupQueuesTests
{
    [Theory]
    [InlineData("SET a EX 60", "SET b EX 60")]
    [InlineData("SET a EX 60", "SET b")]
    [InlineData("SET a EX 60", "EXPIRE 10")]
    [InlineData("SET a EX 60", "PERSIST")]
    [InlineData("HSET a 1 b 2; EXPIRE 60", "HSET a 3; EXPIRE 60")]
    [InlineData("SADD a; EXPIRE 60", "DEL; SADD b")]
    public void Replacing_or_renewing_a_key_leaves_no_work_for_the_cleanup(string first, string second)
    {
        var replica = TestReplicas.New(0);
        replica.Run(first);
        var before = replica.Clock;

        replica.Run(second, at: 1000);

        Assert.NotEqual(before, replica.Clock);
        Assert.False(replica.Cleanup.HasNotes);
    }
}
