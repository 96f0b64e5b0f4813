using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Joins deltas of one key that are sent to the same peer (docs/design.md#0020).</summary>
public sealed partial class Replica
{
    /// <summary>The most bytes of deltas, without their headers, that are joined into one. The others are sent separately.</summary>
    /// <value>64 KiB. A joined delta is hardly longer than that, so it never exceeds a part of a sync by much.</value>
    public const int JoinedBytesMax = 64 << 10;

    // Earlier deltas are sent with every write until the receiver is known to have them. They are joined only if the result is at most this many
    // bytes longer than the longest one.
    private const int PastBytesMore = 64;

    private readonly List<LogEntry> _run = [];
    private readonly RunsOfKeys _runs = new();

    /// <summary>The number of deltas that were sent as part of a joined one, since the start.</summary>
    public long DeltasJoined { get; private set; }

    /// <summary>Returns the run as one record: a single delta unchanged, or several joined.</summary>
    /// <param name="peer">The dots that the receiver is known to have.</param>
    private Record RecordOfRun(DotSet peer)
    {
        var first = _run[0].Delta!;
        if (_run.Count == 1 && first is Delta) return first.ToRecord();
        _joiner.Start();
        foreach (var entry in _run) _joiner.Add(entry.Delta!);
        if (_run.Count > 1) DeltasJoined += _run.Count;
        return (_joiner.Build(first.Key, peer) ?? first).ToRecord();
    }

    /// <summary>Adds the run as records that are sent together with a newer delta of the key: rule 8 (causal order).</summary>
    /// <remarks>
    /// The run is joined only if each write supersedes the previous one, as for counters, registers and flags, so that the result is hardly longer
    /// than its longest part. The receiver nearly always has most of the run already. It ignores single deltas that it knows, but it would have to
    /// log the join of a thousand adds to a set because of the last one.
    /// </remarks>
    /// <returns>False if there is more than the limit permits. Then nothing is added.</returns>
    private bool TryAddPast(DotSet known, List<Record> past, bool joins, PastLimit? limit)
    {
        if (joins && _run.Count > 1 && PastJoined(known) is { } joined)
        {
            past.Add(joined.ToRecord());
            DeltasJoined += _run.Count;
            return true;
        }

        if (Exceeds(limit)) return false;
        foreach (var entry in _run) past.Add(entry.Delta!.ToRecord());
        return true;
    }

    private bool Exceeds(PastLimit? limit) => limit is { } max && _run.Count > max.Count && _run.Sum(entry => entry.Delta!.Bytes.Length) > max.Bytes;

    /// <summary>False if <see cref="PastJoined"/> would refuse the run, with or without older entries. The newest entry must be first.</summary>
    private bool MayJoinWithOlder() => !_run.SkipLast(1).Any(entry => entry.Delta is Delta { HasEvent: false }) && _run.Sum(entry => entry.Delta!.BodyBytes) <= JoinedBytesMax;

    private JoinedDelta? PastJoined(DotSet known)
    {
        int longest = 0, bytes = 0;
        for (var i = 0; i < _run.Count; i++)
        {
            if (i > 0 && _run[i].Delta is Delta { HasEvent: false }) return null;
            longest = Math.Max(longest, _run[i].Delta!.Bytes.Length);
            bytes += _run[i].Delta!.BodyBytes;
            if (bytes > JoinedBytesMax) return null;
        }

        _joiner.Start();
        foreach (var entry in _run) _joiner.Add(entry.Delta!);
        return _joiner.Build(_run[0].Key, known) is { } joined && joined.Bytes.Length <= longest + PastBytesMore ? joined : null;
    }
}
