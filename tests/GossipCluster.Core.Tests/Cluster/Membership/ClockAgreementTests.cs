using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Membership;

namespace GossipCluster.Core.Tests.Cluster.Membership;

/// <summary>Offsets are in seconds from the true time.</summary>
public sealed class ClockAgreementTests
{
    private const int Day = 86_400;

    [Theory]
    [InlineData(2, Day)]
    [InlineData(2, -Day)]
    [InlineData(3, Day)]
    [InlineData(3, -Day)]
    [InlineData(5, 2)]
    public void A_jump_of_one_clock_is_never_used(int count, int jump)
    {
        var cluster = new Machines(count).Settle();

        cluster.Clocks[1] = jump;
        cluster.Settle(always: 0);
        Assert.Equal([1], cluster.Distrusted);

        cluster.Clocks[1] = 0;
        cluster.Settle(always: 0);
        Assert.Empty(cluster.Distrusted);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_jump_of_most_clocks_is_followed_by_all_nodes(int count)
    {
        var cluster = new Machines(count).Settle();

        for (var node = 0; node <= count / 2; node++) cluster.Clocks[node] = -Day;
        cluster.Settle();

        Assert.All(cluster.Used, used => Assert.Equal(-Day, used));
    }

    [Fact]
    public void A_node_that_is_cut_off_keeps_the_confirmed_time()
    {
        var cluster = new Machines(3).Settle();

        cluster.CutOff.Add(2);
        cluster.Clocks[2] = Day;
        cluster.Settle(always: 0);

        Assert.Equal([2], cluster.Distrusted);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Of_two_nodes_either_may_restart_while_one_clock_is_wrong(int restarted)
    {
        var cluster = new Machines(2).Settle();
        cluster.Clocks[1] = Day;
        cluster.Settle();

        cluster.Restart(restarted);
        cluster.Settle();

        Assert.Equal([0, 0], cluster.Used);
        Assert.Equal([1], cluster.Distrusted);
    }

    [Fact]
    public void Before_any_time_is_confirmed_most_of_the_reachable_nodes_decide()
    {
        var cluster = new Machines(5) { CutOff = { 3, 4 } };
        cluster.Clocks[2] = Day;

        cluster.Settle();

        Assert.Equal([2], cluster.Distrusted);
    }

    [Theory]
    [InlineData(Day)]
    [InlineData(-Day)]
    public void Two_nodes_that_start_with_different_clocks_find_the_right_one_by_the_time_on_either_disk(int offset)
    {
        var cluster = new Machines(3) { CutOff = { 2 } };
        cluster.Clocks[1] = offset;
        cluster.NotePassed(node: 0, TimeSpan.FromMinutes(-5));
        cluster.NotePassed(node: 1, TimeSpan.FromDays(-30));

        cluster.Settle();

        Assert.Equal([0, 0, 0], cluster.Used);
    }

    [Fact]
    public void A_node_that_starts_alone_follows_the_correction_of_its_clock()
    {
        var cluster = new Machines(3) { CutOff = { 0 } };
        cluster.Clocks[0] = -Day;
        cluster.Settle();

        cluster.Clocks[0] = 0;
        cluster.Settle();

        Assert.Equal([0, 0, 0], cluster.Used);
    }

    [Fact]
    public void A_clock_near_the_limit_does_not_make_the_time_jump_back_and_forth()
    {
        var cluster = new Machines(3).Settle();

        foreach (var offset in new[] { 1.1, 0.9, 1.1, 0.6 })
        {
            cluster.Clocks[0] = offset;
            cluster.Settle(always: 0);
        }

        Assert.Equal([0], cluster.Distrusted);
    }

    [Theory]
    [InlineData(0.9)]
    [InlineData(30)]
    public void Messages_that_were_delayed_do_not_make_a_right_clock_look_wrong(double error)
    {
        var names = Machines.NamesOf(3);
        var agreement = new ClockAgreement();
        var late = TimeSpan.FromSeconds(-error - 0.5);

        foreach (var peer in names[1..]) agreement.Receive(peer, new ClockReading(late, late, null, TimeSpan.FromSeconds(error)));
        var own = agreement.Judge(names[0], TimeSpan.Zero, names, TimeSpan.Zero);

        Assert.Equal(TimeSpan.Zero, own.Used);
    }

    [Fact]
    public void While_most_clocks_are_right_a_confirmed_time_is_right_through_jumps_cuts_and_restarts()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var count = random.Next(3, 8);
            var cluster = new Machines(count).Settle();
            for (var step = 0; step < 200; step++)
            {
                var node = random.Next(count);
                var fault = random.Next(10);
                if (fault < 2 && node < (count - 1) / 2) cluster.Clocks[node] = random.Next(-1, 2) * Day;
                if (fault == 2 && !cluster.CutOff.Remove(node)) cluster.CutOff.Add(node);
                if (fault == 3) cluster.Restart(node);

                var reading = cluster.Step(node);

                Assert.True(reading.ConfirmedAt is null || reading.Used == TimeSpan.Zero, $"seed {seed}, step {step}: {reading}");
            }

            cluster.CutOff.Clear();
            Assert.All(cluster.Settle().Used, used => Assert.Equal(0, used));
        }
    }

    private sealed class Machines(int count)
    {
        private readonly NodeName[] _names = NamesOf(count);
        private readonly ClockAgreement[] _nodes = [.. Enumerable.Range(0, count).Select(_ => new ClockAgreement())];
        private TimeSpan _now;

        public double[] Clocks { get; } = new double[count];

        public HashSet<int> CutOff { get; } = [];

        public IEnumerable<double> Used => _nodes.Select(node => node.Own!.Value.Used.TotalSeconds);

        public IEnumerable<int> Distrusted => Enumerable.Range(0, count).Where(node => !_nodes[node].TrustsMachine);

        public static NodeName[] NamesOf(int count) => [.. Enumerable.Range(0, count).Select(index => NodeName.Of($"n{index}"))];

        public void NotePassed(int node, TimeSpan time) => _nodes[node].Passed = time;

        public void Restart(int node) => _nodes[node] = new ClockAgreement();

        /// <param name="always">The time that every node must use after every step.</param>
        public Machines Settle(double? always = null)
        {
            for (var step = 0; step < 4 * count; step++)
            {
                Step(step % count);
                if (always is { } expected) Assert.All(Used, used => Assert.Equal(expected, used));
            }

            return this;
        }

        public ClockReading Step(int node)
        {
            _now += TimeSpan.FromMilliseconds(100);
            var reading = _nodes[node].Judge(_names[node], TimeSpan.FromSeconds(Clocks[node]), _names, _now);
            foreach (var peer in Enumerable.Range(0, count).Where(peer => peer != node))
            {
                if (CutOff.Contains(node) || CutOff.Contains(peer)) _nodes[peer].Forget(_names[node]);
                else _nodes[peer].Receive(_names[node], reading);
            }

            return reading;
        }
    }
}
