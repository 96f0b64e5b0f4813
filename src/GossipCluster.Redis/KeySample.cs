using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Redis;

/// <summary>Draws a key for RANDOMKEY from a random step of a <see cref="KeyTable.Walk"/>, without reading the other keys.</summary>
public static class KeySample
{
    /// <summary>
    /// The command that names another key of the same bucket and partition. That key may just have been deleted. The reply
    /// is nil if a short search finds none.
    /// </summary>
    public const string Name = "KEY.SAMPLE";

    private const int StepsMax = 8;

    internal static KeyCommand Command => new(Name, 2, KeyUse.Read, (key, _) => Draw(key));

    /// <summary>The position at which a random step begins.</summary>
    internal static ulong RandomStart(KeyTable keys, ICommandScope scope)
    {
        keys.Walk(2 * (ulong)scope.Random(int.MaxValue), out var range, out var next);
        return next - (KeyTable.WalkEnd >> range.Depth);
    }

    /// <summary>The keys that clients of a bucket can name, in random order.</summary>
    internal static IEnumerable<Key> Shuffle(IEnumerable<Key> keys, Key bucket, ICommandScope scope)
    {
        List<Key> left = [.. keys.Where(key => key.BucketPrefix.SequenceEqual(bucket.BucketPrefix) && !key.IsHidden)];
        for (var count = left.Count; count > 0; count--)
        {
            var index = scope.Random(count);
            yield return left[index];
            left[index] = left[count - 1];
        }
    }

    private static async Sliced<RedisReply> Draw(KeyDraft key)
    {
        var replica = key.Durable;
        var start = RandomStart(replica.Keys, key);
        var position = start;
        for (var step = 0; step < StepsMax; step++)
        {
            var entries = replica.Keys.Walk(position, out _, out var next);
            foreach (var found in Shuffle(entries.Select(entry => entry.Key).Where(other => other != key.Key), key.Key, key))
            {
                if (await replica.Load(found, key.Slicer) is not { } items) continue;

                var view = new KeyView(items, replica.Table, key.Now);
                if (view.Type is not null) return RedisReply.Of(RedisText.FromStored(found.NameBytes.ToArray()));
            }

            await key.Slicer.Visit(entries.Count * Slicer.LookupBytes);
            position = next % KeyTable.WalkEnd;
            if (position == start) break;
        }

        return RedisReply.Nil;
    }
}
