using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Finds the earlier deltas of a key that must travel with a write: rule 8 (causal order).</summary>
/// <remarks>
/// A write that changes nothing still sends its past, and waits for its quorum. Suppose that a remove has reached only the coordinator's
/// disk, and the client repeats it. If the retry succeeded at once, the loss of that disk would bring the element back. If the log has
/// already dropped a write's own delta, all logged deltas of the key count as its past.
/// <para>
/// The past omits <i>stable</i> deltas, which all primaries have, because one lost disk cannot lose them. A fallback or a new primary may
/// also lack other changes that the log no longer has, if a second node has written or reported them. Otherwise no fallback could
/// acknowledge the writes of a coordinator that got its data by a full transfer, and so has no deltas for it.
/// </para>
/// <para>
/// This has a cost, because the only member of a ring counts all its data as stable. Suppose that A has stored an increment alone, and B
/// joins. The client repeats the increment, and B acknowledges the retry without its past. If A now loses its disk, the increment is gone.
/// To exclude this, all writes would have to be refused until B has had its full transfer.
/// </para>
/// </remarks>
internal sealed class DeltaPast(DurableState durable, DeltaJoiner joiner, Compactions compactions)
{
    // Earlier deltas are sent with every write until the receiver is known to have them. They are joined only if the result is at most
    // this many bytes longer than the longest one.
    private const int JoinedBytesMore = 64;

    private readonly List<LogEntry> _run = [];

    private DeltaLog Log => durable.Log;

    /// <summary>Finds the logged deltas that a peer may lack, and before them the id compactions that explain their names.</summary>
    /// <param name="key">The key of the write.</param>
    /// <param name="delta">
    /// Its durable delta; null if it changed nothing. The state that it found may then exist only here, and must be on the replicas that
    /// acknowledge the write.
    /// </param>
    /// <param name="known">The dots that the peer is known to have, or that were sent before on the same ordered link.</param>
    /// <param name="past">Receives the records, oldest first.</param>
    /// <param name="limit">How much to send. If there is more, none of it is sent.</param>
    /// <returns>False if the records may not be complete. The peer's answer then does not count as an acknowledgement.</returns>
    public bool TryFind(Key key, Delta? delta, DotSet known, List<Record> past, PastLimit? limit)
    {
        // The log may have removed the delta itself because every primary has it, and still have earlier ones that it builds on.
        var newest = EntryOf(delta) is { } own ? own.OlderOfKey : Log.NewestOf(key);
        var isWhole = Log.IsEnoughFor(known);
        _run.Clear();
        for (var (entry, walked) = (newest, 1); entry is not null; entry = entry.OlderOfKey, walked++)
        {
            if (entry.IsIn(known, durable.Table))
            {
                if (IsWorthChecking(walked) && AreAllOlderKnown(entry, known, 4 * walked)) break;
            }
            else if (entry.Delta is null) isWhole = false;
            else _run.Add(entry);

            // None of a run is sent that is too long and cannot be joined.
            if (IsWorthChecking(walked) && Exceeds(limit) && !MayJoin(oldest: _run[^1])) break;
        }

        _run.Reverse();
        compactions.AddUsedBy(_run, delta, past);
        if (_run.Count > 1 && Joined(known) is { } joined) past.Add(joined.ToRecord());
        else if (Exceeds(limit)) isWhole = false;
        else foreach (var entry in _run) past.Add(entry.Delta!.ToRecord());

        // The entries would keep their values in memory until the next write of this replica.
        _run.Clear();
        return isWhole;
    }

    /// <summary>Adds the deltas of one key that are not durable yet. As in a past, those before the newest may be joined.</summary>
    public void AddPending(List<LogEntry> pending, List<Record> records)
    {
        _run.Clear();
        _run.AddRange(CollectionsMarshal.AsSpan(pending)[..^1]);
        if (_run.Count > 1 && Joined(DotSet.Empty) is { } joined) records.Add(joined.ToRecord());
        else foreach (var entry in _run) records.Add(entry.Delta!.ToRecord());
        records.Add(pending[^1].Delta!.ToRecord());
        _run.Clear();
    }

    /// <summary>True if a peer's durable clock shows that it has a write, with or without a delta, and all before it on its key.</summary>
    /// <param name="key">The key of the write.</param>
    /// <param name="delta">Its durable delta; null if it changed nothing.</param>
    /// <param name="peer">The clock of the peer.</param>
    /// <param name="elsewhere">Changes on a third disk. The peer need not have those of them that the log cannot send.</param>
    public bool IsKnownTo(Key key, Delta? delta, DotSet peer, DotSet? elsewhere)
    {
        if (delta is not null && !peer.ContainsAll(durable.Table[delta.WriterSlot], delta.First, delta.Last)) return false;
        var anywhere = elsewhere is null ? peer : peer.Union(durable.Table.Resolve(elsewhere));
        for (var (entry, walked) = (EntryOf(delta) ?? Log.NewestOf(key), 1); entry is not null; entry = entry.OlderOfKey, walked++)
        {
            if (!entry.IsIn(entry.Delta is null ? anywhere : peer, durable.Table)) return false;
            if (IsWorthChecking(walked) && AreAllOlderKnown(entry, peer, 4 * walked)) break;
        }

        return Log.IsEnoughFor(anywhere);
    }

    /// <summary>While a primary is away, the log of a busy key becomes long. A write must not walk through all of it.</summary>
    private static bool IsWorthChecking(int walked) => walked >= 64 && int.IsPow2(walked);

    private LogEntry? EntryOf(Delta? delta) => delta is null ? null : Log.Find(delta.WriterSlot, delta.First, out _);

    /// <summary>True if a peer has this entry and all older ones of its key. Looks only at so many of the entries that it lacks.</summary>
    private bool AreAllOlderKnown(LogEntry from, DotSet known, int entriesMax)
    {
        var mark = Log.NextMark();
        for (var newer = Log.NewestOf(from.Key); newer is not null && newer != from; newer = newer.OlderOfKey) newer.Mark = mark;
        foreach (var entry in Log.EntriesOf(durable.Clock.ToSet().Except(known).Except(Log.Unlogged.ToSet())))
        {
            if (--entriesMax < 0 || entry is null || (entry.Mark != mark && entry.Key == from.Key)) return false;
        }

        return true;
    }

    private bool Exceeds(PastLimit? limit) =>
        limit is { } max && _run.Count > max.Count && _run.Sum(entry => entry.Delta!.Bytes.Length) > max.Bytes;

    /// <summary>True if the run is short, and each write after the oldest supersedes something, as in counters and registers.</summary>
    private bool MayJoin(LogEntry oldest)
    {
        var bytes = 0;
        foreach (var entry in _run)
        {
            bytes += entry.Delta!.BodyBytes;
            if (bytes > DeltaJoiner.BytesMax || (entry != oldest && entry.Delta is Delta { HasEvent: false })) return false;
        }

        return true;
    }

    /// <summary>Joins the run if the result is hardly longer than its longest part.</summary>
    /// <remarks>
    /// The receiver nearly always has most of the run already. It ignores single deltas that it knows, but it would have to log the join of
    /// a thousand adds to a set because of the last one.
    /// </remarks>
    private JoinedDelta? Joined(DotSet known)
    {
        if (!MayJoin(oldest: _run[0]) || joiner.Join(_run, known) is not { } joined) return null;
        var longest = 0;
        foreach (var entry in _run) longest = Math.Max(longest, entry.Delta!.Bytes.Length);
        return joined.Bytes.Length <= longest + JoinedBytesMore ? joined : null;
    }
}
