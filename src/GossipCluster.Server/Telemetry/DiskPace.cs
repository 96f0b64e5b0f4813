using GossipCluster.Commands.Doctor;

namespace GossipCluster.Node.Telemetry;

/// <summary>Notices a slow disk by the last writes to the commit log. Safe for many threads.</summary>
internal sealed class DiskPace(TimeProvider clock)
{
    // A healthy disk also has a slow write now and then.
    private const int WritesKept = 5;
    private const int SlowWritesMin = 3;

    // A node without writes cannot know whether its disk has recovered.
    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(1);

    // After this time, a write has half its weight in the mean.
    private static readonly TimeSpan HalfLife = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly (double Ms, long At)[] _writes = new (double, long)[WritesKept];
    private int _next;
    private (double Ms, double Count, long At) _recent;

    /// <summary>The usual time of a write to the disk, if most of the last writes were slow; otherwise null.</summary>
    public long? SlowWriteMs
    {
        get
        {
            lock (_lock)
            {
                var recent = _writes.Where(write => clock.GetElapsedTime(write.At) < KeptFor).Select(write => write.Ms);
                var usual = recent.OrderDescending().ElementAtOrDefault(SlowWritesMin - 1);
                return usual >= Headroom.SlowWriteMs ? (long)usual : null;
            }
        }
    }

    /// <summary>The mean time of recent writes; null if there was none in the last minute.</summary>
    /// <remarks>A median would hide a disk that hangs again and again, and takes several quick writes in between.</remarks>
    public double? MeanWriteMs
    {
        get
        {
            lock (_lock) return _recent.Count > 0 && clock.GetElapsedTime(_recent.At) < KeptFor ? _recent.Ms / _recent.Count : null;
        }
    }

    public void Add(double seconds)
    {
        lock (_lock)
        {
            var now = clock.GetTimestamp();
            var kept = Math.Pow(0.5, clock.GetElapsedTime(_recent.At, now) / HalfLife);
            _recent = ((kept * _recent.Ms) + (1000 * seconds), (kept * _recent.Count) + 1, now);
            _writes[_next] = (1000 * seconds, now);
            _next = (_next + 1) % WritesKept;
        }
    }
}
