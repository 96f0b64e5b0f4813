using GossipCluster.Node.Http.Data;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Http.Data;

public sealed class MemoryRoomTests
{
    private const long MiB = 1 << 20;

    [Fact]
    public void A_stalled_client_gives_way_to_a_large_request_and_one_that_makes_progress_does_not()
    {
        var clock = new FakeTimeProvider();
        var room = new MemoryRoom(() => (Free: 130 * MiB, Total: 200 * MiB), clock);
        var disconnected = new List<string>();
        using var stalled = room.Clients.Open(() => disconnected.Add("stalled"));
        using var reading = room.Clients.Open(() => disconnected.Add("reading"));
        stalled.Take(6 * MiB);
        reading.Take(3 * MiB);
        Assert.False(room.Has(12 * MiB));

        clock.Advance(ClientBuffers.StalledAfter);
        reading.NoteProgress();
        Assert.True(room.Has(10 * MiB));
        Assert.Empty(disconnected);

        Assert.True(room.Has(12 * MiB));
        Assert.Equal(["stalled"], disconnected);
    }

    [Theory]
    [InlineData(60, 0, nameof(Shortage.LargeRequests))]
    [InlineData(40, 20, nameof(Shortage.ClientBuffers))]
    [InlineData(-1000, 5, nameof(Shortage.Data))]
    public void A_refusal_knows_what_has_taken_the_memory(int freeMiB, int heldMiB, string cause)
    {
        var room = new MemoryRoom(() => (Free: freeMiB * MiB, Total: 200 * MiB), new FakeTimeProvider());
        using var holder = room.Clients.Open(() => Assert.Fail("The client has not stalled."));
        holder.Take(heldMiB * MiB);

        Assert.False(room.Has(4 * MiB));
        Assert.Equal(cause, room.Shortage.ToString());
    }
}
