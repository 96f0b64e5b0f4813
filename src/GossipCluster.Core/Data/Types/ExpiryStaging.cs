using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>Decides when the items of a write and their key expire, and records it (docs/design.md#time-and-expiry).</summary>
/// <remarks>
/// Each item also stores the expiry that its key had at the time, which applies if a concurrent delete removes the expiry record. The first
/// write after an expiry creates a new record, of about 40 bytes. It leaves the hidden items in place, because another node may have
/// renewed the old record in time. If a write moves an expiry earlier, that record is not deleted while a member is unreachable.
/// </remarks>
internal sealed class ExpiryStaging(KeyCursor cursor, ItemWriter writer, IdStaging ids, DeltaBuilder delta, DotSet.Builder stagedClock)
{
    // Up to this size, a cover lists the items of its key. A larger key is not read for that: its cover names the whole clock.
    private const int ListedBytesMax = 4 << 10;

    // A key that begins later than this, in milliseconds from now, was dated by a wrong clock.
    private const int SkewMax = 1_000;

    // A larger write stores data, such as a cache entry that is added only if it is missing. Eviction must be able to free that.
    private const int LockBytesMax = 1 << 10;

    private bool _canExpire;
    private bool _shortens;
    private bool _renews;
    private bool _deletesLimit;

    // When the key exists, and whether it lacks a record of that.
    private Lifespan _life;
    private bool _needsRecord;

    private bool MayBeLock => ItemPath.IsTimed(cursor.Root) && delta.ItemByteCount <= LockBytesMax;

    /// <summary>Begins a write, and returns when its items exist.</summary>
    /// <param name="type">The data type of the key.</param>
    /// <param name="asked">What the write and its bucket type ask for.</param>
    /// <param name="now">The time, in milliseconds since 1970 UTC.</param>
    /// <param name="deletesLimit">True if the write deletes a limit.</param>
    public Lifespan Start(DataType type, TimeToLive asked, long now, bool deletesLimit)
    {
        (_renews, _deletesLimit) = (asked.Renewed is not null, deletesLimit);
        _canExpire = ItemPath.IsTimed(cursor.Root) || asked.Renewed < TimeToLive.Never
            || (cursor.Notes is not null && cursor.Tree.CanExpire);
        if (!_canExpire) return default;
        now = cursor.Notes?.Now ?? now;
        var before = cursor.Notes is { } notes && cursor.HasValue ? notes.Life ?? LifeOfItems(notes) : (Lifespan?)null;
        var life = before ?? new Lifespan(now, Lifespan.After(now, asked.Default ?? TimeToLive.Never));
        if (asked.Renewed is { } renewed) life = life with { Until = Lifespan.After(now, renewed) };
        if (type != DataType.Limit && life.From > now) life = Corrected(life, now);
        _shortens = type != DataType.Limit && life.Until < before?.Until;
        if (deletesLimit) life = life with { Until = Math.Max(now, LastWrittenAt() + 1) };
        _life = life;
        _needsRecord = before is null || _renews || !IsRecorded(life);

        // The items of a limit depend on each other. They end together, even those of a node that has not learned about the end yet.
        return type == DataType.Limit ? life : life with { From = Math.Max(now, life.From) };
    }

    /// <summary>Ends a write that does not delete its key. The cursor must be at the top.</summary>
    public void End(in WriteContext context)
    {
        if (!_canExpire) return;
        var takesLock = context.HasCondition && delta.HasItems && MayBeLock;
        _needsRecord |= takesLock && _life.Until != Lifespan.Never && !ExpiryRecord.HasLockMark(cursor.Tree);
        var isRecorded = _needsRecord && AddRecord(_life, takesLock);
        if (ItemPath.IsTimed(cursor.Root))
        {
            if (isRecorded && _shortens) CoverLateItems();
        }
        else if (isRecorded || (delta.HasItems && writer.Life.Until != Lifespan.Never))
        {
            var dots = DotsToCover();
            AddCover(context.BreakCover?.Invoke(dots) ?? dots);
        }
    }

    /// <summary>For a delete that leaves nothing of the value: supersedes the observed records and covers.</summary>
    public void Supersede(DotSet? observed)
    {
        SupersedeRecords(observed);
        SupersedeCovers(observed);
    }

    /// <summary>Corrects a time that has not begun by this clock, so that it includes the items of this write.</summary>
    private static Lifespan Corrected(Lifespan life, long now) =>
        life.From > now + SkewMax ? life with { From = now } : life with { Until = Math.Max(life.Until, life.From + 1) };

    /// <summary>A write that adds nothing does not create a key, and one that was done before does not renew it.</summary>
    /// <returns>False if nothing is recorded.</returns>
    private bool AddRecord(Lifespan life, bool takesLock)
    {
        using var place = cursor.Enter(ItemPath.Life);

        // If no item has the id of the write, a retry looks like a new write without effect. A note at the record tells them apart.
        var isNewRenewal = _renews && !ids.IsShown && !ids.IsDone();
        if ((delta.IsEmpty && !isNewRenewal) || (!delta.HasItems && !cursor.HasValue)) return false;

        var marks = SupersedeRecords(observed: null, life.Until);
        if (takesLock) marks |= ExpiryMarks.IsLock;
        else if (!MayBeLock) marks &= ~ExpiryMarks.IsLock;

        writer.Payload.Clear();
        life.Write(writer.Payload);
        if (_deletesLimit) writer.Payload.WriteByte(KeyNotes.Deleted);
        else if (marks != ExpiryMarks.None) writer.Payload.WriteByte((byte)marks);
        writer.Add();
        if (isNewRenewal) ids.NoteDoneHere();
        return true;
    }

    /// <summary>The items of this write, and all others that have not expired (see <see cref="Covers"/>).</summary>
    private DotSet DotsToCover()
    {
        var (clock, covers) = (stagedClock.ToSet(), cursor.Notes?.Covers);

        // The replaced covers can name items that have not arrived yet.
        var dots = (covers?.Running.Except(clock) ?? DotSet.Empty).ToBuilder();
        dots.Add(cursor.SelfId, cursor.Self.Next, cursor.Self.Next + delta.ItemCount - 1);
        dots.Add((cursor.Tree.ByteCount > ListedBytesMax ? clock : DotsOfValue()).Except(covers?.Expired ?? DotSet.Empty));
        return dots.ToSet();
    }

    /// <summary>Items that are dated after the new end of their key would outlive it.</summary>
    private void CoverLateItems()
    {
        var notes = cursor.Notes!;
        DotSet.Builder? late = null;
        foreach (ref readonly var item in cursor.Tree)
        {
            if (!ItemPath.IsOfValue(item.Path)) break;
            if (notes.LifespanOf(item)?.From < writer.Life.Until || notes.HasExpired(item)) continue;
            late ??= (notes.Covers?.Running ?? DotSet.Empty).ToBuilder();
            late.Add(cursor.WriterOf(item), item.Counter, item.Counter);
        }

        if (late is not null) AddCover(late.ToSet());
    }

    /// <summary>Gives the time of this write to items.</summary>
    private void AddCover(DotSet dots)
    {
        using var place = cursor.Enter(ItemPath.Cover);
        SupersedeCovers(observed: null);
        writer.Payload.Clear();
        writer.Life.Write(writer.Payload);
        dots.Write(writer.Payload);
        writer.Add();
    }

    /// <summary>Returns the marks that a record with this end takes over from them.</summary>
    private ExpiryMarks SupersedeRecords(DotSet? observed, long until = 0)
    {
        var marks = ExpiryMarks.None;
        foreach (ref readonly var record in cursor.Tree.At([cursor.Root, ItemPath.Life]))
        {
            if (record.Lifespan.Until <= cursor.Notes!.Now || record.Payload is [KeyNotes.Deleted] || !IsIn(observed, record)) continue;
            marks |= ExpiryRecord.MarksOf(record);
            if (record.Lifespan.Until > until) marks |= ExpiryMarks.WasLonger;
            writer.Supersede(record);
        }

        return marks;
    }

    /// <summary>A cover that has ended stays, because only it hides its items.</summary>
    private void SupersedeCovers(DotSet? observed)
    {
        foreach (ref readonly var cover in cursor.Tree.At([cursor.Root, ItemPath.Cover]))
        {
            if (!cursor.HasExpired(cover) && IsIn(observed, cover)) writer.Supersede(cover);
        }
    }

    private bool IsIn(DotSet? observed, in ItemView item) => observed?.Contains(cursor.WriterOf(item), item.Counter) != false;

    private DotSet DotsOfValue()
    {
        var dots = new DotSet.Builder();
        foreach (ref readonly var item in cursor.Tree)
        {
            if (ItemPath.IsOfValue(item.Path)) dots.Add(cursor.WriterOf(item), item.Counter, item.Counter);
        }

        return dots.ToSet();
    }

    /// <summary>When the visible items exist. They have no record yet, or it was deleted while they were written elsewhere.</summary>
    private Lifespan LifeOfItems(KeyNotes notes)
    {
        var life = new Lifespan(long.MaxValue, 0);
        foreach (ref readonly var item in cursor.Tree)
        {
            if (!ItemPath.IsOfValue(item.Path) || notes.Has(item)) continue;
            var own = notes.LifespanOf(item) ?? new Lifespan(notes.Now, Lifespan.Never);
            life = new Lifespan(Math.Min(life.From, own.From), Math.Max(life.Until, own.Until));
        }

        return life;
    }

    private long LastWrittenAt()
    {
        var last = 0L;
        foreach (ref readonly var item in cursor.Tree) last = Math.Max(last, item.Lifespan.From);
        return last;
    }

    private bool IsRecorded(Lifespan life)
    {
        foreach (ref readonly var record in cursor.Tree.At([cursor.Root, ItemPath.Life]))
        {
            if (record.Lifespan == life) return true;
        }

        return false;
    }
}
