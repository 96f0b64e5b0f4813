using GossipCluster.Core.Data.Types;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Redis.Tests;

/// <summary>Imported HyperLogLogs. Tests of the import compare their counts with those of a real Redis.</summary>
public sealed class HllCommandsTests
{
    // Sparse registers: one with the index 65 and the rank 2.
    private const string Registers = "\0A\u0002";

    [Theory]
    [InlineData("DEL", 0)]
    [InlineData("SET v; DEL", 0)]
    [InlineData("PEXPIRE 5", 10)]
    public void The_hash_function_ends_with_its_key(string end, long later)
    {
        var replica = New(0);
        replica.Run($"PFIMPORT redis {Registers}; {end}");

        Assert.StartsWith("nil; 1; [gossip ", replica.Run("PFEXPORT; PFADD a; PFEXPORT", later), StringComparison.Ordinal);
    }

    [Fact]
    public void A_string_that_replaces_the_key_leaves_no_hash_function()
    {
        var replica = New(0);

        replica.Run($"PFIMPORT redis {Registers}; SET v");

        Assert.Single(((DataValue.Map)replica.Read(RedisKey.Key)!).Fields);
    }

    [Fact]
    public void A_key_keeps_its_hash_function_when_its_time_is_extended_and_when_others_are_merged()
    {
        var replica = New(0);
        replica.Run($"PFIMPORT garnet {Registers}; PEXPIRE 5");
        replica.Run($"PERSIST; PFIMPORT redis {Registers}", at: 1);

        Assert.Equal($"[garnet {Registers}]", replica.Run("PFEXPORT", at: 10));
    }

    [Theory]
    [InlineData("EXISTS; PFIMPORT md5 \0; EXISTS", "0; ERR; 0")]
    [InlineData("EXISTS; PFIMPORT redis malformed; EXISTS", "0; ERR; 0")]
    [InlineData("SET v; PFIMPORT redis \0; PFEXPORT; GET", "OK; WRONGTYPE; WRONGTYPE; v")]
    public void An_invalid_import_changes_nothing(string commands, string replies) => Assert.Equal(replies, New(0).Run(commands));
}
