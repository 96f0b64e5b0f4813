using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Documents.Devices;

/// <summary>Finds the mark of a request, or registers one. It decides whether the bucket is the one that the device knows.</summary>
/// <remarks>
/// A device learns the id of its mark before its first upload, and names it in each request. So once the device is forgotten, no old
/// request has an effect. A mark that lacks outcomes which its device knows has lost decisions, and is deleted unless it comes from a
/// backup.
/// </remarks>
internal sealed class MarkCheck(BucketDraft bucket, DeviceRoster roster, SyncDevice request)
{
    private DeviceSyncRules Rules => bucket.SyncRules;

    /// <summary>True for a device that has registered after the backup of this cluster (see <see cref="History"/>).</summary>
    private bool IsYoungerThanBackup =>
        request is { Version: > 1, Mark: { } id, History.Era: not 0 } && request.History.Era != request.Era
        && request.Origin == request.History.OriginOf(bucket.Key, request.Device, id) && !roster.MayHaveForgotten(id);

    /// <summary>There is a mark exactly if the status is <see cref="DeviceStatus.Ok"/>.</summary>
    public async Sliced<(DeviceStatus Status, DeviceMark? Mark)> Run()
    {
        var mark = roster.Find(request.Device);
        if (mark is { Era: > 0 } && request.Version == 1)
        {
            // Such a device cannot send its changes again. It must tell its application, and then register anew.
            if (request.Mark is not null) return (DeviceStatus.MarkLost, null);

            await roster.Forget(request.Device);
            mark = null;
        }

        if (mark is null && IsYoungerThanBackup) return await Register(request.Mark!.Value);
        if (mark is { Revision: 0 } && mark.Id != request.Mark && IsYoungerThanBackup)
        {
            // A registration has arrived late, or its reply was lost. Its mark has processed nothing, so nothing can count twice.
            mark = mark with { Id = request.Mark!.Value, Era = request.History.Era };
            await roster.Store(request.Device, mark);
        }

        var status = request.Mark is null ? DeviceStatus.Ok : await Compare(mark);
        if (status != DeviceStatus.Ok) return (status, null);
        return mark is null ? await Register(bucket.Drafts.HashOfNextDot) : (status, mark);
    }

    /// <summary>True if the device must first learn which of its changes a restored mark lacks.</summary>
    public bool IsOfOtherEra(DeviceMark mark) => request.Mark is not null && request.Era != (mark.Era ?? 0);

    private async Sliced<(DeviceStatus Status, DeviceMark? Mark)> Register(ulong id)
    {
        if (await roster.Count() >= Rules.Sizes.DevicesMax) return (DeviceStatus.TooManyDevices, null);
        if (await roster.CountOf(request.Device.User) >= request.UserDevicesMax) return (DeviceStatus.TooManyDevicesOfUser, null);
        if (!bucket.Room.ForKey || !bucket.HasRoomFor(request.View)) return (DeviceStatus.NoMemory, null);

        return (DeviceStatus.Ok, await roster.Register(request.Device, id, request.Version > 1 ? request.History.Era : null));
    }

    private async Sliced<DeviceStatus> Compare(DeviceMark? mark)
    {
        if (mark?.Id != request.Mark && Rules.ChecksMarkId) return DeviceStatus.MarkLost;
        if (mark is not null && IsOfOtherEra(mark) && Rules.ChecksEraFirst) return DeviceStatus.Ok;
        if (mark is not null && HasGoneBack(mark) && Rules.ChecksRevision)
        {
            // Otherwise late requests and copies of the file could advance it, and so hide the loss.
            await roster.Forget(request.Device);
            return DeviceStatus.MarkLost;
        }

        return request.Epoch is { } known && known != roster.Epoch && Rules.ChecksEpoch ? DeviceStatus.BucketRestored : DeviceStatus.Ok;
    }

    /// <summary>True if the device knows outcomes that the mark lacks, because decisions were lost.</summary>
    private bool HasGoneBack(DeviceMark mark)
    {
        if (request.Revision > mark.Revision) return true;

        return request.Changes.Count > 0
            && request.Changes.DistinctBy(change => change.Run).Any(new MarkEditor(mark, request.Revision, Rules).IsAfterGap);
    }
}
