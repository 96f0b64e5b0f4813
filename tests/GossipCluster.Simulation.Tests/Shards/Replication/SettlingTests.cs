using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Simulation.Tests.Shards.Replication;

/// <summary>How long settling waits for a removed or restarted node that may have another attempt of a write.</summary>
public sealed class SettlingTests
{
    private readonly Scenario _world = new(Mutant.None, nodes: 3, n: 1);

    private SimNode Primary => _world[0];

    private SimNode Removed => _world[2];

    [Theory]
    [InlineData(9, 1)]
    [InlineData(11, 2)]
    public void A_retried_increment_counts_once_if_the_removed_node_returns_within_ten_minutes(int minutes, int counted)
    {
        _world.CutOff(Removed);
        var retried = _world.IncrementWithId(Removed);
        _world.IncrementWithId(Primary, again: retried);

        RemoveAndWait(minutes);
        var further = _world.IncrementUntilFolded(Primary);
        Return();

        Assert.Equal($"{counted + further}", _world.Value(Primary, _world.Counter));
    }

    [Theory]
    [InlineData(9, "{other}")]
    [InlineData(11, "{other retried}")]
    public void A_retried_add_stays_removed_if_the_removed_node_returns_within_ten_minutes(int minutes, string elements)
    {
        _world.CutOff(Removed);
        var retried = _world.AddOnce(Removed, "retried");
        _world.AddOnce(Primary, "retried", again: retried);
        _world.Add(Primary, "other");

        RemoveAndWait(minutes);
        _world.TrySettle(Primary);
        _world.Remove(Primary, "retried", _world.Read(Primary));
        Return();

        Assert.Equal(elements, _world.Value(Primary));
    }

    [Fact]
    public void A_node_that_has_just_lost_its_disk_settles_nothing()
    {
        DirectedChains.AttemptThatOutlivesItsDisk(Mutant.None, asksItself: true);

        var broken = Assert.Throws<InvariantException>(
            () => DirectedChains.AttemptThatOutlivesItsDisk(Mutant.SettledAcrossRestart, asksItself: true));
        Assert.Contains("was removed, but", broken.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Writes_settle_again_when_the_messages_from_before_a_restart_have_arrived(int n)
    {
        var world = new Scenario(Mutant.None, nodes: 3, n, messageLifetimeMax: TimeSpan.FromMinutes(1));
        var add = world.AddOnce(world[0], "p");
        world.Pass(seconds: 60);
        world.Crash(world[2]);
        world.Start(world[2]);

        world.Pass(seconds: 59);
        world.TrySettle(world[0]);
        Assert.False(IsSettled());

        world.Pass(seconds: 1);
        world.TrySettle(world[0]);
        Assert.True(IsSettled());

        bool IsSettled() => world[0].ReplicaOf(0).Settled.UpTo >= add.Id!.Value.MadeAt;
    }

    private void RemoveAndWait(int minutes)
    {
        _world.Change(ring => ring.Without(Removed.Name), Primary, _world[1]);
        _world.Sync(Primary, _world[1]);
        _world.TrySettle(Primary);
        _world.World.Advance(TimeSpan.FromMinutes(minutes));
    }

    private void Return()
    {
        _world.Heal();
        _world.ShowRing(Removed);
        _world.Sync(Primary, Removed);
    }
}
