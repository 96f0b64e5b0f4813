using GossipCluster.Client;

namespace GossipCluster.Offline.Tests;

public sealed class KeyPrefixTests : DeviceTest
{
    [Fact]
    public async Task A_class_reaches_only_the_keys_of_its_prefix()
    {
        var club = await StartAsync();
        await club.PutAsync("pilot/ann", new Pilot(1), Cancel);
        await club.PutAsync("flight/a", new Flight(30), Cancel);

        await Assert.ThrowsAsync<ArgumentException>("key", () => club.ReadAsync<Pilot>("flight/a", Cancel));
        await Assert.ThrowsAsync<ArgumentException>("key", () => club.EditAsync<Pilot>("flight/a", _ => new Pilot(2), cancel: Cancel));
        await Assert.ThrowsAsync<ArgumentException>("key", () => club.IncrementAsync<Pilot>("flight/a", one => one.Hours, cancel: Cancel));
        Assert.Throws<ArgumentException>("key", () => club.Transaction().Edit<Pilot>("flight/a", _ => new Pilot(2)));

        Assert.Equal([new Pilot(1)], club.All<Pilot>());
    }

    [KeyPrefix("pilot/")]
    private sealed record Pilot(int Hours);

    private sealed record Flight(int Minutes);
}
