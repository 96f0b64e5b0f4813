using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>Runs long work in slices, so that other requests are served in between.</summary>
/// <remarks>
/// Each kind of work has a queue, so that none waits for another kind. Rewrites and reads run one after another, so that the first ones
/// end early. Changes take turns, so that a short one does not wait for a long one. So do walks, because each must show its peer that it is still running.
/// <para>Why a pause is safe:</para>
/// <list type="bullet">
/// <item>A snapshot or backup reads a copy-on-write view (<c>KeyTable.Freeze</c>).</item>
/// <item>A listing visits tables of at most 1,024 keys in hash order, so no key moves past it.</item>
/// <item>A key of 256 KiB or more is read in slices, and its items are immutable.</item>
/// <item>During a large change, the replica defers other changes, and reads use the durable state.</item>
/// <item>A rewrite swaps its keys in when its record is durable.</item>
/// </list>
/// </remarks>
public sealed class SlicedWork(ShardContext shard, HostedReplicas replicas) : ShardPart, IHasRequests
{
    // A few seconds of work. In a longer queue, reads would time out before their turn.
    private const long ReadBytesMax = 512 << 20;

    private readonly Queue<Job> _rewrites = new();
    private readonly Queue<Job> _changes = new();
    private readonly Queue<Job> _walks = new();
    private readonly Queue<Job> _reads = new();
    private long _readBytes;

    /// <inheritdoc/>
    public override bool IsBusy => RequestCount + _rewrites.Count + _changes.Count > 0;

    /// <summary>The number of jobs that a client is waiting for.</summary>
    public int RequestCount => _reads.Count + _walks.Count;

    /// <summary>True if <see cref="Step()"/> has something to do. Work that waits for the disk does not count.</summary>
    internal bool CanStep => CanRunFirst(_rewrites) || CanRunAny(_changes) || CanRunAny(_walks) || CanRunFirst(_reads);

    /// <summary>True if new reads of large keys must be refused.</summary>
    internal bool IsFull => _readBytes >= ReadBytesMax;

    /// <inheritdoc/>
    public override void AddRoutes(Routes routes) => routes.On<ReplicaEffect.RunSlices>((at, _) => AddChange(replicas[at.Replica]));

    /// <inheritdoc/>
    public override void Tick() => Step();

    /// <summary>True if a state of this size is read in slices.</summary>
    internal bool IsLarge(long bytes) => bytes >= shard.Options.Replica.LargeKeyBytes;

    /// <summary>Queues work on a large key of this size. It is dropped if it has not ended at <paramref name="endsAt"/>.</summary>
    internal void AddRead(Func<Slicer, Sliced> work, long bytes, TimeSpan endsAt) => Add(_reads, new Job(Waiting(work), bytes, endsAt));

    /// <summary>Starts work on a key that may be large, and queues what remains after the first slice.</summary>
    internal void StartRead(Func<Slicer, Sliced> work, long bytes) => Start(_reads, work, bytes, TimeSpan.MaxValue);

    /// <summary>Queues work that reads all keys of a partition. It is dropped if it has not ended at <paramref name="endsAt"/>.</summary>
    internal void AddWalk(Func<Slicer, Sliced> work, TimeSpan endsAt) => Add(_walks, new Job(Waiting(work), 0, endsAt));

    /// <summary>Starts work of a change feed or an audit. It takes turns with the changes, and does not count as a request.</summary>
    public void StartBackground(Func<Slicer, Sliced> work) => Start(_changes, work, 0, TimeSpan.MaxValue);

    /// <summary>Like <see cref="AddWalk"/>, but runs the first slice now.</summary>
    public void StartWalk(Func<Slicer, Sliced> work, TimeSpan endsAt) => Start(_walks, work, 0, endsAt);

    /// <summary>Queues the paused work of a replica, for which its writes wait. A rewrite may change all of its keys.</summary>
    internal void AddChange(HostedReplica hosted)
    {
        Add(hosted.Replica.Pending.IsRewriting ? _rewrites : _changes, new Job(Waiting(Run), 0, TimeSpan.MaxValue));

        async Sliced Run(Slicer slicer)
        {
            while (hosted.Protocol.Commit.RunSlice())
                await (hosted.Replica.Staging.Awaited is { } awaited ? slicer.WaitFor(awaited) : slicer.EndSlice());
        }
    }

    /// <summary>Runs one slice of each kind.</summary>
    internal void Step()
    {
        Step(_rewrites);
        if (Step(_changes)) _changes.Enqueue(_changes.Dequeue());
        if (Step(_walks)) _walks.Enqueue(_walks.Dequeue());
        Step(_reads);
    }

    private static bool CanRunFirst(Queue<Job> jobs) => jobs.TryPeek(out var first) && first.Slicer.Awaited is null;

    private static bool CanRunAny(Queue<Job> jobs) => jobs.Count > 0 && jobs.Any(job => job.Slicer.Awaited is null);

    /// <summary>Runs a slice of the first job. Returns true if that job has more.</summary>
    private bool Step(Queue<Job> jobs)
    {
        if (!jobs.TryPeek(out var first)) return false;
        if (first.EndsAt > shard.Now && first.Slicer.RunSlice()) return true;
        _readBytes -= jobs.Dequeue().Bytes;
        return false;
    }

    private void Start(Queue<Job> jobs, Func<Slicer, Sliced> work, long bytes, TimeSpan endsAt)
    {
        var slicer = NewSlicer().Reset(shard.Options.Replica.LargeKeyBytes);
        if (!work(slicer).IsCompleted) Add(jobs, new Job(slicer, bytes, endsAt));
    }

    private void Add(Queue<Job> jobs, Job job)
    {
        jobs.Enqueue(job);
        _readBytes += job.Bytes;
    }

    /// <summary>Returns a slicer whose next slice starts the work.</summary>
    private Slicer Waiting(Func<Slicer, Sliced> work)
    {
        var slicer = NewSlicer();
        slicer.EndSlice().OnCompleted(() => _ = work(slicer));
        return slicer;
    }

    private Slicer NewSlicer() => new(shard.Options.Replica.SliceBytes) { CanWait = true };

    private readonly record struct Job(Slicer Slicer, long Bytes, TimeSpan EndsAt);
}
