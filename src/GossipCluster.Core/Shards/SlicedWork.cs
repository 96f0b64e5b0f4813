using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Shards;

/// <summary>Runs long work in slices, so that other requests are served in between.</summary>
/// <remarks>
/// Each kind of work has a queue, so that none waits for another kind. Rewrites and reads run one after another, so that the first ones
/// end early. Walks take turns, because each must show its peer that it is still running.
/// </remarks>
internal sealed class SlicedWork(ShardContext shard)
{
    // A few seconds of work. In a longer queue, reads would time out before their turn.
    private const long ReadBytesMax = 512 << 20;

    private readonly Queue<Job> _rewrites = new();
    private readonly Queue<Job> _walks = new();
    private readonly Queue<Job> _reads = new();
    private long _readBytes;

    public bool IsBusy => RequestCount + _rewrites.Count > 0;

    /// <summary>The number of jobs that a client is waiting for.</summary>
    public int RequestCount => _reads.Count + _walks.Count;

    /// <summary>True if new reads of large keys must be refused.</summary>
    public bool IsFull => _readBytes >= ReadBytesMax;

    /// <summary>True if a state of this size is read in slices.</summary>
    public bool IsLarge(long bytes) => bytes >= shard.Options.Replica.LargeKeyBytes;

    /// <summary>Adds work on a large key of this size. It is dropped if it has not ended at <paramref name="endsAt"/>.</summary>
    public void AddRead(IEnumerable<Pause> work, long bytes, TimeSpan endsAt)
    {
        _reads.Enqueue(new Job(work.GetEnumerator(), bytes, endsAt));
        _readBytes += bytes;
    }

    /// <summary>Adds work that reads all keys of a partition. It is dropped if it has not ended at <paramref name="endsAt"/>.</summary>
    public void AddWalk(IEnumerable<Pause> work, TimeSpan endsAt) => _walks.Enqueue(new Job(work.GetEnumerator(), 0, endsAt));

    /// <summary>Adds work that changes all keys of a partition. Writes to the partition wait for it.</summary>
    public void AddRewrite(IEnumerable<Pause> work) => _rewrites.Enqueue(new Job(work.GetEnumerator(), 0, TimeSpan.MaxValue));

    /// <summary>Runs one slice of each kind.</summary>
    public void Step()
    {
        Step(_rewrites);
        if (Step(_walks)) _walks.Enqueue(_walks.Dequeue());
        Step(_reads);
    }

    /// <summary>Runs a slice of the first job. Returns true if that job has more.</summary>
    private bool Step(Queue<Job> jobs)
    {
        if (!jobs.TryPeek(out var first)) return false;
        if (first.EndsAt > shard.Now && first.Slices.MoveNext()) return true;
        _readBytes -= jobs.Dequeue().Bytes;
        return false;
    }

    private readonly record struct Job(IEnumerator<Pause> Slices, long Bytes, TimeSpan EndsAt);
}
