using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Documents.Devices;

/// <summary>The names of a bucket's devices, for listings and limits. They are a sorted set in the hidden key <c>devices</c>.</summary>
/// <remarks>Only decisions write the set, and none adds a name twice. So each name is one item, and their paths give the order.</remarks>
internal sealed class DeviceNames(BucketDraft bucket)
{
    private static readonly byte[] Members = [.. HiddenMap.PathOf(DataType.SortedSet), ItemPath.Element];

    private readonly Key _key = KeyOf(bucket.Key);

    public bool IsEmpty => !Tree.Below(Members).MoveNext();

    private ItemTree Tree => bucket.Drafts.TreeOf(_key);

    /// <summary>The key that exists while the bucket of a key has devices.</summary>
    public static Key KeyOf(Key inBucket) => inBucket.HiddenSibling("devices"u8);

    public static byte[] MemberOf(DeviceName device) => Encoding.UTF8.GetBytes($"{device.User}\0{device.Device}");

    public bool Contains(DeviceName device) => Tree.AnyAt(PathOf(device));

    public Sliced<int> Count() => CountBelow(Members);

    public Sliced<int> CountOf(string user) => CountBelow(PathOf(new DeviceName(user, string.Empty)));

    /// <summary>At most so many names in their order, from the first one or after the given one.</summary>
    public List<DeviceName> Take(DeviceName? after, int count)
    {
        var start = after is { } last ? PathOf(last) : Members;
        List<DeviceName> names = [];
        foreach (ref readonly var item in Tree.From(start))
        {
            if (names.Count == count || !item.Path.StartsWith(Members)) break;
            if (!item.Path.SequenceEqual(start)) names.Add(NameIn(item.Path));
        }

        return names;
    }

    /// <summary>The name must be new.</summary>
    public Sliced<StageResult> Add(DeviceName device) =>
        HiddenMap.Update(bucket, _key, new Operation.UpdateSortedSet([new ScoredMember(MemberOf(device), Score: 0)], []));

    /// <summary>The name must be present.</summary>
    public Sliced<StageResult> Remove(DeviceName device) =>
        HiddenMap.Update(bucket, _key, new Operation.UpdateSortedSet([], [MemberOf(device)]));

    private static byte[] PathOf(DeviceName device) => [.. Members, .. MemberOf(device)];

    private static DeviceName NameIn(ReadOnlySpan<byte> path)
    {
        var parts = Encoding.UTF8.GetString(path[Members.Length..]).Split('\0');
        return new DeviceName(parts[0], parts[^1]);
    }

    private async Sliced<int> CountBelow(byte[] prefix)
    {
        var count = 0;
        foreach (var slice in Tree.Slices(bucket.Slicer.SliceBytes, prefix))
        {
            var bytes = Slicer.LookupBytes;
            foreach (ref readonly var item in slice.Below(prefix))
            {
                count++;
                bytes += item.ByteCount;
            }

            await bucket.Slicer.Visit(bytes);
        }

        return count;
    }
}
