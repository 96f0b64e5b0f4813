using System.Globalization;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Redis;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Redis.Tests;

[Slow]
public sealed class LargeCollectionTests
{
    [Theory]
    [InlineData("RPUSH", "LTRIM -10 -1", "LLEN")]
    [InlineData("ZADD", "ZREMRANGEBYRANK 0 -11", "ZCARD")]
    public void One_command_removes_more_than_an_operation_can_name_with_a_small_delta(string add, string trim, string count)
    {
        var options = new ReplicaOptions { Limits = new() { OperationItemsMax = 21_000 } };
        var replica = Filled(add, 45_000, valueBytes: 100, options);
        var peer = New(1);
        Sync(peer, replica);

        var delta = replica.Stage(DataType.Map, RedisKey.Key, RedisKey.Parse(trim), RedisKey.ContextOf(0)).Delta!;
        replica.CommitAll();
        Feed(peer, [delta.ToRecord()]);

        Assert.InRange(delta.Bytes.Length, 1, 200);
        Assert.Equal("10", peer.RunReads(count));
        AssertSame(replica, peer);
    }

    [Fact]
    public void A_trim_keeps_what_another_replica_adds_meanwhile()
    {
        var replica = Filled("RPUSH", 25_000, valueBytes: 10);
        var other = New(1);
        Sync(other, replica);
        other.Run("LPUSH first");

        replica.Run("LTRIM 1 0");
        SyncAll(replica, other);

        Assert.Equal("[first]", replica.RunReads("LRANGE 0 -1"));
        AssertSame(replica, other);
    }

    [Theory]
    [InlineData("LREM 1 00000000", "1")]
    [InlineData("LREM -1 00019999", "1")]
    [InlineData("LPOS 00000003", "3")]
    [InlineData("LPOS 00019990 RANK -1", "19990")]
    [InlineData("LPOS 00000020 MAXLEN 20", "nil")]
    [InlineData("LPOS 00019979 RANK -1 MAXLEN 20", "nil")]
    [InlineData("LINSERT BEFORE 00000000 new", "20001")]
    public void A_search_near_the_end_of_a_list_reads_only_that_end(string command, string reply)
    {
        var replica = Filled("RPUSH", 20_000, valueBytes: 8);
        var drafts = replica.NewDrafts(Id(5));
        drafts.Start();

        var result = drafts.Run(DataType.Map, RedisKey.Key, RedisKey.Parse(command), RedisKey.ContextOf(0), Slicer.Unlimited).GetResult();

        Assert.Equal(reply, RedisKey.Text(result));
        Assert.InRange(drafts.Workspaces.Find<CommandRunner>()!.LastWork, 1, 4000);
    }

    [Fact]
    public void A_key_can_outgrow_a_message()
    {
        var replica = Filled("RPUSH", 1000, valueBytes: 100, new ReplicaOptions { Limits = new() { KeyBytesMax = 50_000 } });
        var context = RedisKey.ContextOf(0);

        Assert.Equal("1001", RedisKey.Text(replica.Stage(DataType.Map, RedisKey.Key, RedisKey.Parse("RPUSH more"), context)));
    }

    [Fact]
    public void A_scan_that_exceeds_a_reply_returns_each_lasting_member_once_in_pages()
    {
        const int Count = 700;
        var replica = Filled("ZADD", Count, valueBytes: 50_000);
        List<int> found = [];
        var cursor = "0";
        var pages = 0;

        do
        {
            var read = replica.StartReads($"ZSCAN {cursor}", Slicer.Unlimited).GetResult();
            var page = ((RedisReply.Aggregate)read.Replies![0]).Items;
            cursor = System.Text.Encoding.ASCII.GetString(RedisReply.WordOf(page[0]).Span);
            var names = ((RedisReply.Aggregate)page[1]).Items.Chunk(2).Select(pair => RedisReply.WordOf(pair[0]));
            found.AddRange(names.Select(name => int.Parse(name.Span[..8], CultureInfo.InvariantCulture)));
            replica.Run("ZREMRANGEBYRANK 0 9");
            pages++;
        }
        while (cursor != "0");

        Assert.InRange(pages, 2, 4);
        Assert.Equal(Enumerable.Range(40, Count - 40), found.Where(number => number >= 40).Order());
    }

    private static Replica Filled(string add, int count, int valueBytes, ReplicaOptions? options = null)
    {
        var replica = New(0, options);
        var values = Enumerable.Range(0, count).Select(number => $"{number:D8}".PadRight(valueBytes, 'x'));
        foreach (var some in values.Chunk(Math.Min(5000, 2_000_000 / valueBytes)))
            replica.Run($"{add} {string.Join(' ', some.Select(value => add == "ZADD" ? $"1 {value}" : value))}");
        return replica;
    }
}
