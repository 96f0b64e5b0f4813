using System.Numerics;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>Estimates the 99th percentile of a peer's response time in half a kilobyte, and derives the hedge delay from it.</summary>
/// <remarks>
/// <para>
/// A histogram with logarithmic buckets, eight per power of two, as in Tene's HdrHistogram and Masson et al., "DDSketch" (VLDB 2019). The
/// percentile is at most 1/8 too high and never too low. After <see cref="SampleCountMax"/> samples all counts are halved, so that the
/// weight of old samples decays without a clock.
/// </para>
/// <para>
/// Hedging after a high percentile follows Dean and Barroso, "The Tail at Scale" (CACM 2013): at p99 it adds at most one request in a
/// hundred. <see cref="DelayMin"/> applies to idle or fast peers, for which p99 is noise. Samples are limited to <see cref="SampleMax"/>,
/// so that one long pause of a peer does not lead to equally long waits later.
/// </para>
/// Not thread-safe.
/// </remarks>
public sealed class LatencyEstimate
{
    /// <summary>The hedge delay for nodes of another region: more than a round trip between continents.</summary>
    internal static readonly TimeSpan RemoteHedgeDelay = TimeSpan.FromMilliseconds(400);

    /// <summary>The number of samples at which all counts are halved.</summary>
    public const int SampleCountMax = 2048;

    /// <summary>
    /// The number of samples from which the percentile is used for hedging. A single slow first request would distort it.
    /// </summary>
    public const int SampleCountMin = 100;

    // All samples below 64 us share one bucket. From there, 14 powers of two with eight buckets each end at SampleMax.
    private const int FirstPower = 6;
    private const int LastPower = 20;
    private const int BucketsPerPower = 8;

    private readonly uint[] _counts = new uint[1 + ((LastPower - FirstPower) * BucketsPerPower)];
    private uint _total;

    /// <summary>The shortest hedge delay: 50 ms.</summary>
    public static TimeSpan DelayMin => TimeSpan.FromMilliseconds(50);

    /// <summary>The limit for samples, and therefore for the percentile: about one second (2^20 us).</summary>
    public static TimeSpan SampleMax => TimeSpan.FromMicroseconds(1 << LastPower);

    /// <summary>How long to wait for the peer before another node is asked as well.</summary>
    /// <value>p99, but at least <see cref="DelayMin"/> and at most <see cref="SampleMax"/>.</value>
    public TimeSpan HedgeDelay
    {
        get
        {
            if (_total < SampleCountMin) return DelayMin;
            var percentile = Percentile99;
            return percentile > DelayMin ? percentile : DelayMin;
        }
    }

    /// <summary>The upper limit of the bucket that holds the 99th percentile; zero if there are no samples.</summary>
    public TimeSpan Percentile99
    {
        get
        {
            // One sample in a hundred may be greater, rounded down. With few samples the result is the greatest one.
            var above = _total / 100;
            for (var bucket = _counts.Length - 1; bucket >= 0; bucket--)
            {
                if (_counts[bucket] > above) return TimeSpan.FromMicroseconds(UpperEdge(bucket));
                above -= _counts[bucket];
            }

            return TimeSpan.Zero;
        }
    }

    /// <summary>The delay after several nodes were late. Ten doublings of 50 ms are almost a minute, longer than any request.</summary>
    public static TimeSpan Doubled(TimeSpan delay, int times) => delay * (1 << Math.Min(times, 10));

    /// <summary>Adds the response time of one answer, also of a late one. O(1), except when counts are halved.</summary>
    /// <param name="latency">From request to answer. Negative values count as zero.</param>
    public void Record(TimeSpan latency)
    {
        _counts[BucketOf(latency.Ticks / TimeSpan.TicksPerMicrosecond)]++;
        if (++_total >= SampleCountMax) Halve();
    }

    private void Halve()
    {
        _total = 0;
        foreach (ref var count in _counts.AsSpan())
        {
            count /= 2;
            _total += count;
        }
    }

    private static int BucketOf(long microseconds)
    {
        if (microseconds < 1 << FirstPower) return 0;
        if (microseconds >= 1 << LastPower) microseconds = (1 << LastPower) - 1;
        var power = BitOperations.Log2((ulong)microseconds);
        var eighth = (int)(microseconds >> (power - 3)) & (BucketsPerPower - 1);
        return 1 + ((power - FirstPower) * BucketsPerPower) + eighth;
    }

    private static long UpperEdge(int bucket)
    {
        if (bucket == 0) return 1 << FirstPower;
        var (power, eighth) = Math.DivRem(bucket - 1, BucketsPerPower);
        return (BucketsPerPower + eighth + 1L) << (power + FirstPower - 3);
    }
}
