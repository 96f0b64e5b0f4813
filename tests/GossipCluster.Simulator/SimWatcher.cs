using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Simulation.Tests;

/// <summary>
/// A client that watches the sets of a run through one node. If that node stops, it resumes at another one from its last position.
/// </summary>
internal sealed class SimWatcher(Simulation world, string type, int n, int partitions) : IFeedReader
{
    private readonly Dictionary<Key, string> _values = [];
    private readonly Dictionary<int, DotSet> _clocks = [];
    private readonly HashSet<int> _open = [];
    private IReadOnlyDictionary<int, DotSet>? _position;
    private SimNode? _node;
    private int _incarnation;
    private int _epoch;

    public FeedScope Scope { get; } =
        FeedScope.TryOfBucket(type, "b", out var scope, out _) ? scope : throw new InvalidOperationException();

    public int N => n;

    public ImmutableArray<int> Partitions { get; } = [.. Enumerable.Range(0, partitions)];

    public TimeSpan Interval => TimeSpan.Zero;

    /// <summary>The last value that the watcher received for a key.</summary>
    public string this[Key key] => _values.GetValueOrDefault(key, Simulation.Render(null));

    /// <summary>If the current node has stopped, resumes at another one.</summary>
    public void Follow(SimNode node)
    {
        if (_node is { IsAlive: true } && _node.Incarnation == _incarnation) return;
        (_node, _incarnation) = (node, node.Incarnation);
        _clocks.Clear();
        _open.UnionWith(Partitions);
        node.Do(shard => shard.Parts.Subscriptions.Open(this));
        Ask(_position);
    }

    /// <summary>Receives changes from the current node.</summary>
    public void Receive(SimNode node, FeedNotice notice)
    {
        if (node != _node || node.Incarnation != _incarnation || (notice.Watcher is not null && notice.Epoch != _epoch)) return;
        world.Trace($"the watcher at {node.Name} receives {(notice.Watcher is null ? "changes" : "its catch-up")} of {notice.Partition}: {notice.Part}");
        if (notice.Part is { } part)
        {
            // The acknowledgement is a separate input of the shard.
            world.After(TimeSpan.Zero, () => Consume(node, part.Call, part.Number));
            if (part.IsReset)
            {
                // Further parts of the running catch-up must not complete the position.
                _epoch++;
                _values.Clear();
                _position = null;
                _open.UnionWith(Partitions);
                world.After(TimeSpan.Zero, () => Ask(null));
                return;
            }

            if (part.States is { } states)
            {
                Check.That(FeedStates.TryRead(states, out var read, out var error), $"a part of the feed cannot be read: {error}");
                if (_position is not null && _open.Count > 0) _position = FeedPosition.InCommon(_position, _clocks);
                foreach (var state in read!.Keys) _values[state.Key] = Simulation.Render(state.Value);
            }

            if (notice.Watcher is null && part.IsComplete) _clocks[notice.Partition] = part.Clock;
        }

        if (notice.Watcher is not null && notice.Part is not { IsLast: false }) _open.Remove(notice.Partition);
        if (_open.Count == 0 && _clocks.Count == Partitions.Length) _position = _clocks.ToImmutableDictionary();
    }

    private void Ask(IReadOnlyDictionary<int, DotSet>? position)
    {
        world.Trace($"the watcher asks {_node!.Name} for {(position is null ? "everything" : $"changes since {string.Join(", ", position.Values)}")}");
        // The reply does not list deleted keys, so their old values are removed here.
        if (position is null) _values.Clear();
        var request = new CatchUpRequest(++_epoch, position is null, position);
        _node!.Do(shard => shard.Parts.Subscriptions.Attach(this, this, request));
    }

    private void Consume(SimNode node, ulong call, int number)
    {
        if (node.Incarnation == _incarnation) node.Do(shard => shard.Parts.Subscriptions.Consumed(call, number));
    }
}
