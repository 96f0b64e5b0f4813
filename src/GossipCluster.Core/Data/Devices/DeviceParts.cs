using GossipCluster.Core.Data.Atomic;

namespace GossipCluster.Core.Data.Devices;

/// <summary>What the replica of a bucket keeps for devices.</summary>
internal static class DeviceParts
{
    extension(BucketDraft bucket)
    {
        public DeviceSyncRules SyncRules => bucket.Drafts.Options.Features.Find<DeviceSyncRules>() ?? DeviceSyncRules.Standard;

        public TagIndexes Tags => TagIndexes.Of(bucket.Drafts.Durable);
    }
}
