namespace GossipCluster.Actors.Storage.Service;

/// <summary>Decides whether this node takes writes: not while the database fails, a write is overdue, or too many bytes wait.</summary>
internal sealed class DiskHealth(StorageOptions options)
{
    private bool _isFull;

    /// <summary>When the work under way on the log began; null if there is none.</summary>
    public TimeSpan? BusySince { get; set; }

    /// <summary>The last measurement.</summary>
    public DiskRoom Room { get; set; }

    /// <summary>The result of the last <see cref="Update"/>.</summary>
    public StorageProtocol.DiskState State { get; private set; } = new(true, "");

    /// <summary>Decides again. True if <see cref="State"/> changed.</summary>
    /// <param name="problem">Why the database cannot be used; null if it can.</param>
    /// <param name="waitingBytes">The bytes of the pending requests.</param>
    /// <param name="now">Monotonic time.</param>
    public bool Update(string? problem, long waitingBytes, TimeSpan now)
    {
        // Ends at half the limit, so that the state does not change with every event.
        var wasFull = _isFull;
        _isFull = waitingBytes > (wasFull ? options.AppendBytesMax / 2 : options.AppendBytesMax);
        if (_isFull && !wasFull) StorageMetrics.Full.Add(1);
        var sentence = problem
            ?? (now - BusySince >= options.WriteOverdueAfter ? "The disk is slow: a write is overdue." : null)
            ?? (_isFull ? "The disk is slow: too many bytes wait for it." : null);
        var before = State;
        State = new StorageProtocol.DiskState(sentence is null, sentence ?? "") { Room = Room };
        return State != before;
    }
}
