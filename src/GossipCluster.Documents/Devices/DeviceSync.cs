using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Documents.Devices;

/// <summary>
/// One request of a device: check its mark, process its changes, and compare its ranges (docs/design.md#offline-devices).
/// </summary>
/// <remarks>All of it happens in one draft. So a mark is chosen together with its changes, and matches the documents beside it.</remarks>
internal sealed class DeviceSync(BucketDraft bucket, DeviceRoster roster, SyncDevice request)
{
    // A device that only downloads causes one write in this time.
    private static readonly TimeSpan LastSyncPrecision = TimeSpan.FromMinutes(10);

    private bool MayWait => request.WaitTime > TimeSpan.Zero;

    private IReadOnlyList<MigrationNote>? Migrations => request.Version > 2 ? roster.Migrations : null;

    public async Sliced<DeviceReply> Run()
    {
        var check = new MarkCheck(bucket, roster, request);
        var (status, mark) = await check.Run();
        if (mark is null) return Unserved(status);
        if (check.IsOfOtherEra(mark)) return ReplyWith(mark) with { Recent = mark.RecentIds, Migrations = Migrations };
        if (!bucket.HasRoomFor(request.View)) return Unserved(DeviceStatus.NoMemory);

        var index = bucket.Tags.Use(bucket.Key, request.View, bucket.Now, bucket.SyncRules);
        if (index.Unvisited is null && !bucket.CanWalk(request.Access.Reads)) return Unserved(DeviceStatus.NoIndex);

        var version = index.Version;
        var reply = await Serve(mark, index);
        var hasNoNews = reply is { Outcomes: null, Migrations: null, Resolved: [] }
            && reply.Ranges.Count(answer => answer.IsEqual) == request.Ranges.Count;

        // A device that accepts any epoch must learn this one now, or it would also accept a restore during its wait.
        if (hasNoNews && request.Epoch is not null && MayWait) Wait(index, version);
        return reply;
    }

    private static DeviceReply Unserved(DeviceStatus status) => new(status, Mark: 0, Revision: 0, Epoch: 0, Outcomes: null, Ranges: []);

    private void Wait(TagIndex index, long version)
    {
        Key[] ofMark = [roster.KeyOf(request.Device), roster.EpochKey];
        bucket.Awaited = request.Open.Count == 0 ? ofMark : [.. ofMark, roster.RepeatsKeyOf(request.Device)];
        bucket.HasNews = () => index.Version != version;
    }

    private async Sliced<DeviceReply> Serve(DeviceMark before, TagIndex index)
    {
        var isCurrent = await new TagUpdate(bucket, index).TryFinish();
        var mark = request.Version > 1 ? before with { Era = before.Era ?? 0 } : before;
        var unknownMigrations = Migrations is { } all && all.Count != request.KnownMigrations ? all : null;
        if (isCurrent && request.Changes.Count > 0 && (unknownMigrations is null || !bucket.SyncRules.TellsMigrationsFirst))
        {
            var editor = new MarkEditor(mark, request.Revision, bucket.SyncRules);
            var advanced = await new Upload(bucket, roster, request, editor, index.Count).Run();
            if (bucket.SyncRules.StoresMarkWithChanges()) mark = advanced;
            isCurrent = await new TagUpdate(bucket, index).TryFinish();
        }

        await Store(before, mark with { SelectedCount = request.Access.Reads is null ? null : index.Count });

        var knowsOutcomes = request.Mark is not null && request.Changes.Count == 0 && request.Revision == mark.Revision;
        var unknownCount = request.Version > 1 && request.Revision < before.Revision ? mark.Revision - request.Revision : 0;
        var refusedCount = (int)(mark.RefusedCount - before.RefusedCount);
        return ReplyWith(mark) with
        {
            Outcomes = knowsOutcomes ? null : mark.Outcomes,
            Recent = [.. mark.RecentIds.TakeLast(int.CreateSaturating(unknownCount))],
            Ranges = isCurrent ? await new RangeComparison(bucket, index, request.Have, MayWait).Answer(request.Ranges) : [],
            Migrations = unknownMigrations,
            Resolved = request.Open.Count == 0 ? [] : [.. request.Open.Intersect(roster.RepeatsOf(request.Device))],
            AppliedCount = (int)(mark.Revision - before.Revision) - refusedCount,
            RefusedCount = refusedCount,
        };
    }

    private async Sliced Store(DeviceMark before, DeviceMark mark)
    {
        var now = bucket.Context.Now;
        var getsSelection = before.SelectedCount is null && mark.SelectedCount is not null;
        var hasChanged = mark.Revision != before.Revision || mark.Era != before.Era || getsSelection;
        if (hasChanged || (now - mark.LastSync).Duration() >= LastSyncPrecision)
            await roster.Store(request.Device, mark with { LastSync = now });
    }

    private DeviceReply ReplyWith(DeviceMark mark) => new(DeviceStatus.Ok, mark.Id, mark.Revision, roster.Epoch, mark.Outcomes, Ranges: [])
    {
        Era = mark.Era ?? 0,
        Origin = request.Version > 1 ? request.History.OriginOf(bucket.Key, request.Device, mark.Id) : 0,
    };
}
