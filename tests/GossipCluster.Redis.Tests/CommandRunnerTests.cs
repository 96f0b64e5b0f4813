using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Redis.Tests;

/// <summary>Commands that only read run on the durable state, whatever else the replica does.</summary>
public sealed class CommandRunnerTests
{
    private const int SliceBytes = 2_000;

    private static readonly string Members = string.Join(' ', Enumerable.Range(0, 1_000));

    [Fact]
    public void A_read_sees_only_durable_writes()
    {
        var replica = New(0);
        replica.Run("SET old");
        replica.Stage("SET new");

        Assert.Equal("old", replica.RunReads("GET"));
        replica.CommitAll();
        Assert.Equal("new", replica.RunReads("GET"));
    }

    [Theory]
    [InlineData("DEL; SET w; INCR; GETEX PERSIST; GET", true, "ERR; ERR; ERR; ERR; 1")]
    [InlineData("SCARD; GET", true, "WRONGTYPE; 1")]
    [InlineData("REPLY.ROOM 10; GET; GET", true, "OK; LARGE")]
    [InlineData("MULTI; REPLY.ROOM 10; GET", true, "TooLarge")]
    [InlineData("GET", false, "1")]
    public void A_read_changes_nothing(string commands, bool isPrimary, string replies)
    {
        var replica = New(0);
        replica.Run("SET 1");

        Assert.Equal(replies, replica.RunReads(commands, isPrimary: isPrimary));
        Assert.False(replica.HasPending);
    }

    [Fact]
    public void A_read_is_refused_like_a_write()
    {
        var replica = New(0);
        Assert.Equal("TRYAGAIN", replica.RunReads("GET", isPrimary: false));
        Assert.Equal("NeedsState", replica.RunReads("MULTI; GET", isPrimary: false));

        replica.Write(DataType.Counter, RedisKey.Key, new Operation.Increment(1));
        Assert.Equal("WrongType", replica.RunReads("GET"));
    }

    [Fact]
    public void Reads_run_while_a_write_is_paused()
    {
        var replica = New(0, new ReplicaOptions { SliceBytes = SliceBytes });
        replica.Run($"SADD {Members}");

        var commands = RedisKey.Parse("SPOP 300; SCARD; SADD x; SCARD");
        var write = replica.Stage(DataType.Map, RedisKey.Key, commands, RedisKey.ContextOf(at: 0), replica.Staging);
        Assert.True(replica.Staging.IsPaused);
        do Assert.Equal("1000", replica.RunReads("SCARD"));
        while (replica.Staging.RunSlice());

        Assert.EndsWith("700; 1; 701", RedisKey.Text(write.GetResult()), StringComparison.Ordinal);
    }

    [Fact]
    public void Paused_reads_keep_their_states_during_writes_and_a_compaction_of_ids()
    {
        var replica = New(0);
        replica.Run($"SADD {Members}");
        replica.OwnRecords.StageIdentity(new(Id(0).Node, 7));
        var reads = new List<(Slicer Slicer, Sliced<StageResult> Result)>();
        for (var i = 0; i < 20; i++)
        {
            var slicer = new Slicer(SliceBytes);
            reads.Add((slicer, replica.StartReads("SCARD; SMEMBERS; SCARD", slicer)));
            replica.CommitAll();
            replica.Run($"SREM {i}; SCARD");
            if (i == 10) Assert.True(replica.TryStageCompaction());
            foreach (var read in reads) read.Slicer.RunSlice();
        }

        foreach (var (removed, (slicer, result)) in reads.Index())
        {
            while (slicer.IsPaused) slicer.RunSlice();
            var left = Members.Split(' ')[removed..].Order(StringComparer.Ordinal).ToArray();
            Assert.Equal($"{left.Length}; [{string.Join(' ', left)}]; {left.Length}", RedisKey.Text(result.GetResult()));
        }
    }
}
