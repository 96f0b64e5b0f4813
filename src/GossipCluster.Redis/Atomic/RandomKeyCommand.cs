using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis.Atomic;

/// <summary>RANDOMKEY. It walks through the partition from a random place, until it finds a key of its bucket.</summary>
internal static class RandomKeyCommand
{
    // Little enough for an empty bucket that shares its partition with millions of keys.
    private const int WorkPerKey = 2;

    public static BucketCommand Command => new("RANDOMKEY", 1, KeyUse.Read, (bucket, _) => Draw(bucket));

    private static async Sliced<RedisReply> Draw(DatabaseDraft bucket)
    {
        bucket.EarnWork();
        var position = KeySample.RandomStart(bucket.Drafts.Durable.Keys, bucket);
        for (ulong walked = 0; walked < KeyTable.WalkEnd;)
        {
            var keys = bucket.Drafts.Walk(position, out var next);
            bucket.Spend(keys.Count * WorkPerKey);
            await bucket.Slicer.Visit(keys.Count * Slicer.LookupBytes);
            foreach (var key in KeySample.Shuffle(keys, bucket.Key, bucket))
            {
                var name = RedisText.FromStored(key.NameBytes.ToArray());
                if (await bucket.Call("EXISTS", name) == RedisReply.Of(true)) return RedisReply.Of(name);
            }

            walked += next - position;
            position = next % KeyTable.WalkEnd;
        }

        return RedisReply.Nil;
    }
}
