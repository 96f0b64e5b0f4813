namespace GossipCluster.Node.Tests.Redis;

/// <summary>Several of these commands write 4 MB.</summary>
public sealed class LargestBitmapTests(PatientRedisNode node) : IClassFixture<PatientRedisNode>
{
    [Theory]
    [InlineData(Twins.Plain)]
    [InlineData(Twins.Atomic)]
    public async Task The_largest_bitmap_is_a_string_like_any_other(int database)
    {
        using var redis = await Twins.StartRedisAsync();
        using var twins = await Twins.ConnectAsync(redis, node, database);

        await twins.CompareAsync("SETBIT a 33554431 1; SETBIT a 1048583 1; BITOP NOT b a; SETBIT b 9 0; BITCOUNT b; BITPOS b 0 2; GET b");
        await twins.CompareAsync("SETRANGE a 5 x; BITCOUNT a; INCRBYFLOAT b 1; SET n 1.5; SETBIT n 6 1; INCRBYFLOAT n 1; GET n");
        if (database == Twins.Atomic) await twins.CompareAsync("RENAME b c; SETBIT c 10 0; COPY c b; BITCOUNT b; BITCOUNT c");

        Assert.Contains("at most 33554432 bits", await twins.Ours.RunAsync("SETBIT a 33554432 1"), StringComparison.Ordinal);
        Assert.StartsWith("-ERR The strings are too long for LCS", await twins.Ours.RunAsync("LCS a b"), StringComparison.Ordinal);
    }
}
