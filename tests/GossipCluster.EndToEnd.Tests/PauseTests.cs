using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

public sealed class PauseTests : ClusterTest
{
    [Fact(DisableParallelization = true)]
    public async Task A_hanging_node_delays_requests_only_until_the_others_notice_it_and_no_request_fails()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"] });
        var (hanging, living) = (cluster[2], new[] { cluster[0], cluster[1] });
        using var load = new Load(living, Cancel);
        await load.RunUntilAsync(Load.Duration / 4, Cancel);

        await hanging.PauseAsync();
        await WaitNoticedAsync(hanging, living);

        // A stall of the machine delays one request of each client. The hanging node would delay a share of all.
        using var later = new Load(living, Cancel);
        await later.RunRequestsAsync(100 * Load.ClientCount, within: TimeSpan.FromMinutes(1), Cancel);
        await load.StopAsync();
        await later.StopAsync();
        await hanging.ResumeAsync();

        Assert.True(!load.Failures.Any(), $"{load.Failures.Count()} requests failed, the first: {load.Failures.FirstOrDefault().Failure?.Message}");
        Assert.True(!later.Failures.Any(), $"{later.Failures.Count()} later requests failed, the first: {later.Failures.FirstOrDefault().Failure?.Message}");
        Assert.True(later.SlowPart < 0.02, $"{later.SlowPart:P1} of the requests took longer than a second although the hanging node had been noticed");
        await load.AssertNothingLostAsync(cluster[0], Cancel);
        await cluster.WaitRingCompleteAsync(TimeSpan.FromSeconds(30), Cancel);
        await load.AssertNothingLostAsync(hanging, Cancel);
    }

    [Fact]
    public async Task The_first_reads_after_a_long_pause_of_their_node_have_the_writes_of_the_others()
    {
        TakesLong();
        var cluster = Start(3, new ClusterPlan { Processes = ["n3"], Redis = true });
        await cluster.WaitRingCompleteAsync(TimeSpan.FromSeconds(180), Cancel);
        var (paused, other) = (cluster[2], cluster[0]);
        using var reader = await RedisClient.ConnectAsync(paused.RedisPort);
        using var writer = await RedisClient.ConnectAsync(other.RedisPort);
        Assert.Equal("+OK", await reader.RunAsync("SET k old"));
        await Healing.WaitConvergedAsync(cluster, TimeSpan.FromSeconds(60), Cancel);
        await paused.PauseAsync();
        await Eventually.TrueAsync(
            async token =>
                (await other.LogAsync(token)).Contains("connections are reset", StringComparison.Ordinal) ? null : "still connected",
            TimeSpan.FromSeconds(30),
            Cancel);
        Assert.Equal("+OK", await writer.RunAsync("SET k new"));

        await paused.ResumeAsync();

        for (var reads = 0; reads < 1000; reads++) Assert.Equal("new", await reader.RunAsync("GET k"));
    }

    // If the coordinator of an add does not answer, another node coordinates the add. When the first coordinator resumes, it must not repeat
    // the add: no remove has seen that new change, so the element would return.
    [Fact]
    public async Task An_element_that_was_added_while_its_coordinator_hung_and_was_then_removed_does_not_return()
    {
        TakesLong();
        var cluster = Start(4, new ClusterPlan { Processes = ["n2"] });
        await cluster.WaitRingCompleteAsync(TimeSpan.FromSeconds(180), Cancel);
        var (hanging, asked) = (cluster[1], cluster[3]);
        var keys = Enumerable.Range(0, 100).Select(number => string.Create(System.Globalization.CultureInfo.InvariantCulture, $"k{number}")).ToArray();
        await hanging.PauseAsync();
        await Task.WhenAll(keys.Select(key => asked.Client.Sets.AddAsync("b", key, "x", cancel: Cancel)));

        // A remove is sent to only one coordinator, and would wait if that one hangs.
        await WaitNoticedAsync(hanging, [asked]);
        foreach (var key in keys)
        {
            var read = await asked.Client.Sets.ReadAsync("b", key, cancel: Cancel);
            Assert.Equal(["x"], read.Value!);
            await asked.Client.Sets.RemoveAsync("b", key, "x", new Client.WriteOptions { Context = read.Context }, Cancel);
        }

        await hanging.ResumeAsync();
        await cluster.WaitRingCompleteAsync(TimeSpan.FromSeconds(60), Cancel);
        await Healing.WaitConvergedAsync(cluster, TimeSpan.FromSeconds(60), Cancel);

        var back = new List<string>();
        foreach (var key in keys)
        {
            if ((await asked.Client.Sets.ReadAsync("b", key, cancel: Cancel)).Value!.Count > 0) back.Add(key);
        }

        Assert.True(back.Count == 0, $"{back.Count} of {keys.Length} removed elements have returned, the first in {back.FirstOrDefault()}");
    }

    private static async Task WaitNoticedAsync(ClusterNode hanging, ClusterNode[] observers)
    {
        foreach (var observer in observers)
        {
            await Eventually.TrueAsync(
                async token =>
                {
                    var members = await observer.Client.MembersAsync(token);
                    var isReached = members.Any(member => member.Name == hanging.Name && member.Reachable);
                    return isReached ? $"{observer.Name} still reaches it" : null;
                },
                TimeSpan.FromSeconds(30),
                Cancel);
        }
    }
}
