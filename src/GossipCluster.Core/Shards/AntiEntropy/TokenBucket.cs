namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>A token bucket for the bytes that the repairs of one shard receive.</summary>
/// <remarks>
/// The receiver sets the pace: it requests the next part when the bucket is not empty, and pays for the part when it arrives, even if that
/// overdraws the bucket. So parts need not be cut to a size, and the sender need not know the receiver's load.
/// </remarks>
internal sealed class TokenBucket(long bytesPerSecond)
{
    // The largest burst. It lets the rate be used fully if the bucket is checked every few milliseconds.
    private const double BurstSeconds = 0.1;

    private double _tokens = bytesPerSecond * BurstSeconds;
    private TimeSpan _filledAt;

    public long BytesPerSecond { get; set; } = bytesPerSecond;

    /// <summary>True if more may be requested.</summary>
    public bool HasRoom(TimeSpan now)
    {
        var earned = BytesPerSecond * (now - _filledAt).TotalSeconds;
        _tokens = Math.Min(_tokens + earned, BytesPerSecond * BurstSeconds);
        _filledAt = now;
        return _tokens > 0;
    }

    /// <summary>Pays for bytes that are requested or have arrived. A negative number returns what was paid for nothing.</summary>
    public void Spend(long bytes) => _tokens -= bytes;
}
