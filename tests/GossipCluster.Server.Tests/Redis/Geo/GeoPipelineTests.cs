using GossipCluster.Node.Redis;
using GossipCluster.Redis;

namespace GossipCluster.Node.Tests.Redis.Geo;

public sealed class GeoPipelineTests
{
    [Theory]
    [InlineData("GEORADIUS k 1 1 5 km COUNT 3", false)]
    [InlineData("GEORADIUSBYMEMBER k store 5 km", false)]
    [InlineData("GEORADIUS k 1 1 5 km storedist j", true)]
    [InlineData("GEOSEARCHSTORE j k FROMMEMBER a BYRADIUS 5 km", true)]
    public void Only_a_search_that_stores_leaves_the_batch_of_its_pipeline(string call, bool runsAlone)
    {
        var args = new Arguments([.. call.Split(' ').Select(RedisText.WordOf)]);

        Assert.Equal(runsAlone, RedisCommand.Find(args).RunsAlone(args));
    }
}
