using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Keeps writes that <see cref="IEdit.TakesTurns">take turns</see> apart from the decisions on their key.</summary>
/// <remarks>
/// Both go to the first reachable primary. There, a plain write cannot see a draft, and a draft cannot see a write that is not durable yet.
/// Requests of one kind see each other, so any number of them run together (docs/design.md#documents).
/// <para>
/// With three primaries, two of three such writes take one more hop. They wait for a silent first primary until it counts as unreachable.
/// </para>
/// </remarks>
internal sealed class KeyTurns(ShardContext shard) : Admission
{
    // The requests of each key, in the order of their arrival.
    private readonly Dictionary<Key, List<Turn>> _queues = [];

    public override bool IsBusy => _queues.Count > 0;

    public override void Plan(WriteCommand command, ref WriteQuorum quorum, ref WriteOptions options)
    {
        if (command.Operation is IEdit { TakesTurns: true }) options = options with { PrefersFirstPrimary = true };
    }

    public override bool Admits(KeyRequest request)
    {
        if (!Concerns(request)) return true;
        if (!_queues.ContainsKey(request.Key)) _queues[request.Key] = [];

        var queue = _queues[request.Key];
        if (queue.Find(turn => turn.Request == request) is { } known) return known.HasBegun;

        var mayBegin = queue.TrueForAll(turn => turn.Request.Decides == request.Decides);
        queue.Add(new Turn(request) { HasBegun = mayBegin });
        return mayBegin;
    }

    public override void Committed(KeyRequest write) => Ended(write);

    public override void Ended(KeyRequest request)
    {
        if (_queues.Count > 0 && _queues.ContainsKey(request.Key)) EndTurns(request.Key, turn => turn.Request == request);
    }

    public override void Tick()
    {
        foreach (var key in _queues.Keys) EndTurns(key, turn => turn is { HasBegun: true, Request.RunsHere: false });
    }

    private static bool Concerns(KeyRequest request) => request.Decides
        ? !request.Key.IsAtomic && TypeDefinition.Of(request.Command.Type).Policy.WritesAfterBarrier
            && request.Operation.WithoutConditions() is not null
        : request.Operation is IEdit { TakesTurns: true };

    private void EndTurns(Key key, Predicate<Turn> hasEnded)
    {
        var queue = _queues[key];
        queue.RemoveAll(hasEnded);
        if (queue.Count == 0) _queues.Remove(key);

        var isNext = true;
        foreach (var turn in queue)
        {
            isNext &= turn.Request.Decides == queue[0].Request.Decides;
            if (turn.HasBegun || !(isNext || IsOverdue(turn.Request))) continue;

            turn.HasBegun = true;
            turn.Request.Resume();
        }
    }

    /// <summary>A decision that finds no majority must not make a write fail that needs none.</summary>
    private bool IsOverdue(KeyRequest request) => shard.Now >= request.StartedAt + (request.Command.Timeout / 2);

    private sealed class Turn(KeyRequest request)
    {
        public KeyRequest Request => request;

        public bool HasBegun { get; set; }
    }
}
