using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Simulation.Tests.Shards.Replication;

/// <summary>How long settling waits for a removed node that has another attempt of a write.</summary>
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
