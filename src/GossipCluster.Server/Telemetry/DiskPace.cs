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

    private readonly Lock _lock = new();
    private readonly (double Ms, long At)[] _writes = new (double, long)[WritesKept];
    private int _next;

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

    /// <summary>The median time of the last writes; null if there was none in the last minute.</summary>
    public double? MedianWriteMs
    {
        get
        {
            lock (_lock)
            {
                var recent = _writes.Where(write => write.Ms > 0 && clock.GetElapsedTime(write.At) < KeptFor);
                var times = recent.Select(write => write.Ms).Order().ToArray();
                return times.Length == 0 ? null : times[times.Length / 2];
            }
        }
    }

    public void Add(double seconds)
    {
        lock (_lock)
        {
            _writes[_next] = (1000 * seconds, clock.GetTimestamp());
            _next = (_next + 1) % WritesKept;
        }
    }
}
