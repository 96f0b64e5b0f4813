using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Data;

namespace GossipCluster.Documents.Atomic;

/// <summary>Reads the documents of an atomic bucket while a request runs on it.</summary>
internal static class DraftedDocuments
{
    extension(BucketDraft bucket)
    {
        /// <summary>The JSON of a key, with or without the changes of the draft. It is empty if the key has no document.</summary>
        public async Sliced<ReadOnlyMemory<byte>> ReadDocument(Key key, bool isDrafted = true)
        {
            var tree = isDrafted ? bucket.Drafts.TreeOf(key) : bucket.Drafts.Durable.TreeOf(key);
            if (tree.IsEmpty) return ReadOnlyMemory<byte>.Empty;

            if (tree.ByteCount <= bucket.Slicer.SliceBytes)
            {
                var small = ValueReader.Read(tree, bucket.Drafts.Table, bucket.Now) as DocumentValue;
                await bucket.Slicer.Visit(tree.ByteCount);
                return small?.Json ?? default;
            }

            var walk = new ValueWalk(tree, bucket.Drafts.Table, KeyNotes.Of(tree, bucket.Drafts.Table, bucket.Now));
            await walk.Run(bucket.Slicer);
            return ValueReader.ValueOf(walk.Value) is DocumentValue document ? document.Json : default;
        }
    }
}
