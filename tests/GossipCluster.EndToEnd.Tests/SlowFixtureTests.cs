using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

public sealed class SlowFixtureTests : IClassFixture<SlowFixtureTests.Fixture>
{
    [Fact]
    public void A_test_with_a_slow_fixture_runs_only_on_request() => Assert.True(LongTests.AreRequested);

    [Slow]
    public sealed class Fixture
    {
        public Fixture() => Assert.True(LongTests.AreRequested, "The fixture was created although all its tests are skipped.");
    }
}
