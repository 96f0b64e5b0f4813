using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>How many bytes of changes the link carries in a few seconds.</summary>
/// <remarks>A short upload ends before the timeouts of proxies and handlers. If it gets no answer, the connection is the cause.</remarks>
internal sealed class UploadPace
{
    // A link of 16 kbit/s carries this in half of the default timeout.
    private const int FirstBytesMax = 30_000;

    // The standard resilience handler of .NET ends an attempt after 10 seconds.
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(4);

    public int BytesMax { get; private set; } = FirstBytesMax;

    /// <summary>The time includes the round trip, so a small and quick upload does not show that the link is slow.</summary>
    public void Passed(int bytes, TimeSpan time)
    {
        var fitting = (int)Math.Clamp(bytes * (Duration / time), FirstBytesMax, SyncRequest.BytesMax);
        if (time > Duration || fitting > BytesMax) BytesMax = fitting;
    }

    /// <summary>The device may come back on another link.</summary>
    public void Failed() => BytesMax = FirstBytesMax;
}
