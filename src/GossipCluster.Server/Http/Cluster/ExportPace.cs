namespace GossipCluster.Node.Http.Cluster;

/// <summary>Pauses an export in proportion to its work, so that requests of clients do not queue behind it.</summary>
/// <remarks>The work includes the wait for the shard, so an export slows down when its shard is busy.</remarks>
internal sealed class ExportPace(TimeProvider clock)
{
    private const int PausePerWorkBesideClients = 3;

    // The resolution of timers. If a pause takes too long, later pauses are shorter by up to this time.
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(2);

    // The first part of an export may have waited seconds for other nodes.
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(50);

    private TimeSpan _owed;

    /// <param name="work">How long the last part took.</param>
    /// <param name="hasClients">Without clients of its own, a node pauses less. It still serves those of other nodes.</param>
    /// <param name="cancel">Ends the pause.</param>
    public async Task PauseAsync(TimeSpan work, bool hasClients, CancellationToken cancel)
    {
        _owed += hasClients ? work * PausePerWorkBesideClients : work;
        if (_owed < PauseMin) return;
        var (pause, startedAt) = (_owed < PauseMax ? _owed : PauseMax, clock.GetTimestamp());
        await Task.Delay(pause, clock, cancel);
        _owed = TimeSpan.FromTicks(Math.Max((pause - clock.GetElapsedTime(startedAt)).Ticks, -PauseMin.Ticks));
    }
}
