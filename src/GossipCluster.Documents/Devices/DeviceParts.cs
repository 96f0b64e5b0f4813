using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Documents.Data;

namespace GossipCluster.Documents.Devices;

/// <summary>What the replica of a bucket keeps for devices.</summary>
internal static class DeviceParts
{
    extension(BucketDraft bucket)
    {
        public DeviceSyncRules SyncRules => bucket.Drafts.Options.Features.Find<DeviceSyncRules>() ?? DeviceSyncRules.Standard;

        public TagIndexes Tags => TagIndexes.Of(bucket.Drafts.Durable);

        public bool HasRoomFor(BucketView view) => bucket.Room.ForIndex || bucket.Tags.Find(bucket.Key, view) is { IsBuilt: true };

        public bool CanWalk(Selection? selection) => Candidates.HaveIndexes(bucket, selection) || !bucket.SyncRules.WaitsForIndex;

        /// <summary>Null if the key has no document.</summary>
        public uint? IdentityOf(Key key) => DocumentIdentity.Of(bucket.Drafts.TreeOf(key), bucket.Drafts.Table, bucket.Now);
    }
}
