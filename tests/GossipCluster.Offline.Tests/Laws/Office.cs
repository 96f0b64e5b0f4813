using GossipCluster.Extensions;

namespace GossipCluster.Offline.Tests.Laws;

/// <summary>The endpoint of a <see cref="Stage"/>.</summary>
/// <param name="grant">Sets the access of all devices.</param>
internal sealed class Office(Action<OfflineAccess> grant)
{
    private FailedWork? _reported;

    public Task TakeAsync(OfflineFailure failure)
    {
        _reported = failure.Work;
        return Task.CompletedTask;
    }

    /// <summary>Refuses the waiting change of a device. Returns null if there is none.</summary>
    public async Task<FailedWork?> RefuseAsync(OfflineBucket device, CancellationToken cancel)
    {
        _reported = null;
        grant(OfflineAccess.Read);
        await device.SyncAsync(cancel);
        grant(OfflineAccess.Write);
        return _reported;
    }
}
