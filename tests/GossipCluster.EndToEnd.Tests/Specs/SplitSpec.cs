using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>
/// Network splits of every shape: all sides accept writes, the replicas are equal afterwards, and no node restarts. The subclasses <see
/// cref="AdapterSplitSpec"/> and <see cref="NetworkSplitSpec"/> cut the links in different ways.
/// </summary>
public abstract class SplitSpec : MultiNodeSpec
{
    private MultiNodeConfig Three => field ??= MultiNodeConfig.Of(3, Plan);

    private MultiNodeConfig Five => field ??= MultiNodeConfig.Of(5, Plan);

    /// <summary>How the nodes are started, which also decides how their links are cut.</summary>
    protected abstract ClusterPlan Plan { get; }

    [Fact(DisplayName = "Three nodes that cannot reach each other all accept writes, and are equal afterwards")]
    public Task Three_single_nodes()
    {
        TakesLong(inEveryFifth: true);
        return PlayAsync(Three, play => SplitAsync(play, Three, [[Three.Roles[0]], [Three.Roles[1]], [Three.Roles[2]]]));
    }

    [Fact(DisplayName = "In a split of five nodes into two and three, both sides accept writes and are equal afterwards")]
    public async Task Two_and_three_nodes()
    {
        TakesLong(inEveryFifth: true);
        await PlayAsync(Five, play => SplitAsync(play, Five, [[.. Five.Roles.Take(2)], [.. Five.Roles.Skip(2)]]));
    }

    [Fact(DisplayName = "If two nodes reach each other only through a third, every request is answered and data travels through the third")]
    public Task Indirectly_connected()
    {
        TakesLong();
        return PlayAsync(Three, async play =>
        {
            var (one, two) = (Three.Roles[0], Three.Roles[1]);
            await play.RunOnAsync(() => play.TestConductor.BlackholeAsync(one, two), one);
            await play.EnterBarrierAsync("cut");
            await play.RunOnAsync(() => WaitUnreachableAsync(play, two), one);
            await play.RunOnAsync(() => WaitUnreachableAsync(play, one), two);
            await play.EnterBarrierAsync("noticed");

            for (var write = 0; write < 20; write++) await play.Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);
            await play.EnterBarrierAsync("written");

            // The split continues. The third node has all data, and the other two get it from there.
            await Eventually.EqualAsync(60, async token => (await play.Client.Counters.ReadAsync("pages", "home", cancel: token)).Value, Patience, Cancel);
            await play.EnterBarrierAsync("read");
            await play.RunOnAsync(play.TestConductor.HealAsync, one);
            await play.EnterBarrierAsync("healed");
            await Healing.WaitConvergedAsync([play.Node], Patience, Cancel);
        });
    }

    [Fact(DisplayName = "A link that is cut for a second twenty times fails no request and loses no data")]
    public Task A_flapping_link()
    {
        TakesLong();
        return PlayAsync(Three, async play =>
        {
            var (one, two, three) = (Three.Roles[0], Three.Roles[1], Three.Roles[2]);
            var flapping = play.Role == one ? FlapAsync(play, two, three) : Task.CompletedTask;
            for (var write = 0; write < 200; write++)
            {
                await play.Client.Sets.AddAsync("specs", "flap", $"{play.Role}-{write}", cancel: Cancel);
                await Task.Delay(100, Cancel);
            }

            await flapping;
            await play.EnterBarrierAsync("passed");
            await Healing.WaitConvergedAsync([play.Node], Patience, Cancel);
            await play.EnterBarrierAsync("converged");
            Assert.Equal(600, (await play.Client.Sets.ReadAsync("specs", "flap", cancel: Cancel)).Value!.Count);
            Assert.DoesNotContain("quarantin", await play.Node.LogAsync(Cancel), StringComparison.OrdinalIgnoreCase);
        });
    }

    [Fact(DisplayName = "A link with a delay of 200 ms slows only the requests that need it, and still delivers everything")]
    public Task A_slow_link()
    {
        TakesLong();
        return PlayAsync(Three, async play =>
        {
            var (one, two, three) = (Three.Roles[0], Three.Roles[1], Three.Roles[2]);

            // At this rate, 1,000 bytes take 200 ms.
            await play.RunOnAsync(() => play.TestConductor.ThrottleAsync(one, two, bytesPerSecond: 5_000), one);
            await play.EnterBarrierAsync("slow");
            for (var write = 0; write < 20; write++) await play.Client.Counters.IncrementAsync("pages", play.Role.Name, cancel: Cancel);
            await play.EnterBarrierAsync("written");
            await play.RunOnAsync(() => play.TestConductor.PassThroughAsync(one, two), three);
            await play.EnterBarrierAsync("fast");
            await Healing.WaitConvergedAsync([play.Node], Patience, Cancel);
            await play.EnterBarrierAsync("converged");
            foreach (var role in Three.Roles) Assert.Equal(20, (await play.Client.Counters.ReadAsync("pages", role.Name, new ReadOptions { R = Quorum.One }, Cancel)).Value);
        });
    }

    [Quick]
    [Fact(DisplayName = "Both sides of a split write and remove the same keys: counters are exact, concurrent adds win, and removed elements do not return")]
    public Task Both_sides_write_the_same() => PlayAsync(Three, async play =>
    {
        var (one, two, three) = (Three.Roles[0], Three.Roles[1], Three.Roles[2]);
        var all = new WriteOptions { W = Quorum.All };
        var client = play.Client;
        await play.RunOnAsync(
            async () =>
            {
                await client.Counters.IncrementAsync("b", "k", 5, all, Cancel);
                await client.Sets.UpdateAsync("b", "k", Operation.Add("observed", "re-added", "kept"), all, Cancel);
                await client.Flags.SetAsync("b", "k", enabled: true, all, Cancel);
                await client.Registers.AssignAsync("b", "k", "before", all, Cancel);
                await client.Maps.UpdateAsync("b", "k", Operation.Map().Counter("visits", 1).Set("tags", Operation.Add("observed", "kept")), all, Cancel);
            },
            one);
        await play.EnterBarrierAsync("before");
        var set = await client.Sets.ReadAsync("b", "k", cancel: Cancel);
        var map = await client.Maps.ReadAsync("b", "k", cancel: Cancel);
        await play.EnterBarrierAsync("observed");
        await play.RunOnAsync(() => play.TestConductor.PartitionAsync([one], [two, three]), one);
        await play.EnterBarrierAsync("cut");
        await play.RunOnAsync(() => WaitUnreachableAsync(play, two), one);
        await play.RunOnAsync(() => WaitUnreachableAsync(play, one), two);
        await play.EnterBarrierAsync("noticed");

        await client.Counters.IncrementAsync("b", "k", play.Role == one ? 10 : 100, cancel: Cancel);
        await client.Registers.AssignAsync("b", "k", play.Role.Name, cancel: Cancel);

        // One side removes the elements that it has read. The other side adds one of them again at the same time.
        await play.RunOnAsync(
            async () =>
            {
                await client.Sets.UpdateAsync("b", "k", Operation.Remove("observed", "re-added"), new WriteOptions { Context = set.Context }, Cancel);
                await client.Flags.SetAsync("b", "k", enabled: false, new WriteOptions { Context = (await client.Flags.ReadAsync("b", "k", cancel: Cancel)).Context }, Cancel);
                await client.Maps.UpdateAsync("b", "k", Operation.Map().Set("tags", Operation.Remove("observed")), new WriteOptions { Context = map.Context }, Cancel);
            },
            one);
        await play.RunOnAsync(
            async () =>
            {
                await client.Sets.UpdateAsync("b", "k", Operation.Add("re-added", "new"), cancel: Cancel);
                await client.Flags.SetAsync("b", "k", enabled: true, cancel: Cancel);
                await client.Maps.UpdateAsync("b", "k", Operation.Map().Counter("visits", 2), cancel: Cancel);
            },
            two);
        await play.EnterBarrierAsync("written");
        await play.RunOnAsync(play.TestConductor.HealAsync, one);
        await play.EnterBarrierAsync("healed");
        await Healing.WaitConvergedAsync([play.Node], Patience, Cancel);
        await play.EnterBarrierAsync("converged");

        // Each node reads its own replica, and all results are equal.
        var own = new ReadOptions { R = Quorum.One };
        Assert.Equal(215, (await client.Counters.ReadAsync("b", "k", own, Cancel)).Value);
        Assert.Equal(["kept", "new", "re-added"], (await client.Sets.ReadAsync("b", "k", own, Cancel)).Value!.Order(StringComparer.Ordinal));
        Assert.True((await client.Flags.ReadAsync("b", "k", own, Cancel)).Value);
        var merged = (await client.Maps.ReadAsync("b", "k", own, Cancel)).Value!;
        Assert.Equal(3, merged.Counters["visits"]);
        Assert.Equal(["kept"], merged.Sets["tags"]);
        var register = (await client.Registers.ReadAsync("b", "k", own, Cancel)).Value!;
        await client.Sets.AddAsync("b", "registers", register, cancel: Cancel);
        await play.EnterBarrierAsync("told");
        Assert.Single((await client.Sets.ReadAsync("b", "registers", cancel: Cancel)).Value!);
    });

    private static async Task SplitAsync(RolePlay play, MultiNodeConfig config, IReadOnlyList<Role>[] sides)
    {
        var mine = sides.Single(side => side.Contains(play.Role));
        await play.RunOnAsync(() => play.TestConductor.PartitionAsync(sides), config.Roles[0]);
        await play.EnterBarrierAsync("cut");
        foreach (var other in config.Roles.Except(mine)) await WaitUnreachableAsync(play, other);
        await play.EnterBarrierAsync("noticed");
        for (var write = 0; write < 10; write++)
        {
            await play.Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);
            await play.Client.Sets.AddAsync("specs", "split", $"{play.Role}-{write}", cancel: Cancel);
        }

        await play.EnterBarrierAsync("written");
        await play.RunOnAsync(play.TestConductor.HealAsync, config.Roles[0]);
        await play.EnterBarrierAsync("healed");
        await Healing.WaitConvergedAsync([play.Node], Patience, Cancel);
        await play.EnterBarrierAsync("converged");
        Assert.Equal(10 * config.Roles.Count, (await play.Client.Counters.ReadAsync("pages", "home", cancel: Cancel)).Value);
        Assert.Equal(10 * config.Roles.Count, (await play.Client.Sets.ReadAsync("specs", "split", cancel: Cancel)).Value!.Count);
    }

    private static async Task FlapAsync(RolePlay play, Role a, Role b)
    {
        for (var flap = 0; flap < 20; flap++)
        {
            await play.TestConductor.BlackholeAsync(a, b);
            await Task.Delay(TimeSpan.FromSeconds(1), Cancel);
            await play.TestConductor.PassThroughAsync(a, b);
            await Task.Delay(TimeSpan.FromMilliseconds(flap * 20), Cancel);
        }
    }

    private static Task WaitUnreachableAsync(RolePlay play, Role other) => Eventually.TrueAsync(
        async token => (await play.Client.MembersAsync(token)).Any(member => member.Reachable && member.Name == other.Name) ? $"{play.Role} still reaches {other}" : null, Patience, Cancel);
}
