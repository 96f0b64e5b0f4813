using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Tests.Rules;

public sealed class UploadPaceTests
{
    private readonly UploadPace _pace = new();

    [Fact]
    public void An_upload_has_what_the_link_carries_in_four_seconds()
    {
        Assert.Equal(60_000, After(30_000, seconds: 2));
        Assert.Equal(60_000, After(200, seconds: 1));
        Assert.Equal(48_000, After(60_000, seconds: 5));
        Assert.Equal(SyncRequest.BytesMax, After(48_000, seconds: 0));

        _pace.Failed();

        Assert.Equal(30_000, _pace.BytesMax);
    }

    private int After(int bytes, int seconds)
    {
        _pace.Passed(bytes, TimeSpan.FromSeconds(seconds));
        return _pace.BytesMax;
    }
}
