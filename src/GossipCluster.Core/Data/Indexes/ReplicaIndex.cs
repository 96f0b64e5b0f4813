using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Indexes;

/// <summary>One index of one replica. It is derived from the durable keys, and is never stored or sent (docs/design.md#0079).</summary>
/// <remarks>
/// An entry is a bucket and an <see cref="IndexPosition"/>. The index is built in the order of <see cref="KeyTable.Walk"/>, and follows
/// the changes of the keys that this walk has passed.
/// </remarks>
internal sealed class ReplicaIndex(IndexDefinition definition, ReplicaTable table, IndexRules rules)
{
    // A table of keys with long arrays takes several steps.
    private const int StepEntriesMax = 8192;

    private readonly byte[] _type = Encoding.UTF8.GetBytes(definition.Type);
    private MemberItems? _member;
    private ulong _builtUpTo;
    private int _sumCount;
    private int _longArrayCount;
    private bool _mayHaveTimes;

    public IndexDefinition Definition => definition;

    public SortedEntries Entries { get; private set; } = new();

    public bool IsBuilt => _builtUpTo == KeyTable.WalkEnd;

    /// <summary>True if the member has increments in any document.</summary>
    public bool HasSums => _sumCount > 0;

    /// <summary>True if any entry has the value <see cref="IndexValue.LongArray"/>.</summary>
    public bool HasLongArrays => _longArrayCount > 0;

    /// <summary>True if a change of the key needs <see cref="Update"/>.</summary>
    public bool Follows(Key key) => IsOfType(key) && KeyTable.PositionOf(key) < _builtUpTo;

    /// <summary>Forgets all entries, so that the index is built again.</summary>
    public void Reset()
    {
        Entries = new SortedEntries();
        _builtUpTo = 0;
        _sumCount = 0;
        _longArrayCount = 0;
    }

    /// <summary>Adds the next keys, at most one table of them. Returns the work that it took, in bytes.</summary>
    public long BuildStep(KeyTable keys)
    {
        var countBefore = Entries.Count;
        var part = keys.Walk(_builtUpTo, out _, out var next);
        var missing = part.Where(entry => IsOfType(entry.Key) && !Follows(entry.Key));
        foreach (var (key, tree) in missing.OrderBy(entry => KeyTable.PositionOf(entry.Key)))
        {
            // Keys with the same position belong to the same step.
            if (Entries.Count - countBefore >= StepEntriesMax && !Follows(key)) return Work();

            Update(key, ItemTree.Empty, tree);
            _builtUpTo = KeyTable.PositionOf(key) + 1;
        }

        _builtUpTo = next;
        return Work();

        long Work() => (part.Count + Entries.Count - countBefore) * Slicer.LookupBytes;
    }

    public void Update(Key key, ItemTree before, ItemTree after)
    {
        if (!definition.IsOfKeys) UpdateMember(key, before, after);
        else if (MayExist(before) != MayExist(after)) Change(key, IndexValue.OfKeys, isAdded: MayExist(after));
    }

    /// <summary>The first position of a range in the bucket of a key; null if there is none.</summary>
    public byte[]? FirstIn(PositionRange range, Key bucket)
    {
        var first = FirstEntryIn(range, bucket);
        if (!_mayHaveTimes || range.OfTimes() is not { } times || FirstEntryIn(times, bucket) is not { } time) return first;

        time[0] = IndexValue.Text;
        return first is null || range.Order.Compare(time, first) < 0 ? time : first;
    }

    private byte[]? FirstEntryIn(PositionRange range, Key bucket)
    {
        var prefix = PrefixOf(bucket);
        var entry = range.IsDescending ? Entries.Below([.. prefix, .. range.High]) : Entries.From([.. prefix, .. range.Low]);
        if (entry is null || !entry.AsSpan().StartsWith(prefix)) return null;
        return range.Contains(entry.AsSpan(prefix.Length)) ? entry[prefix.Length..] : null;
    }

    private void UpdateMember(Key key, ItemTree before, ItemTree after)
    {
        // All keys of a bucket type have one data type, which the first key shows.
        if (_member is null && !after.IsEmpty && ItemLayout.Of(after.Type) is IHasMembers type)
            _member = type.ItemsOf(new IndexedMember(definition.Name), table, rules);

        if (_member is not { } member) return;

        var old = member.TextsOf(before, out var hadSum);
        var current = member.TextsOf(after, out var hasSum);
        _sumCount += (hasSum ? 1 : 0) - (hadSum ? 1 : 0);
        if (!old.SequenceEqual(current, ElementList.ByContent)) Replace(key, MemberItems.ValuesIn(old), MemberItems.ValuesIn(current));
    }

    private void Replace(Key key, List<byte[]> old, List<byte[]> current)
    {
        var staying = old.Count > 1 && current.Count > 1 ? KeptOf(old) : null;
        staying?.IntersectWith(KeptOf(current));
        ChangeAll(key, old, staying, isAdded: false);
        ChangeAll(key, current, staying, isAdded: true);
    }

    private void ChangeAll(Key key, List<byte[]> values, HashSet<ReadOnlyMemory<byte>>? except, bool isAdded)
    {
        foreach (var value in values)
        {
            if (except?.Contains(KeptOf(value)) != true) Change(key, value, isAdded);
        }
    }

    private static HashSet<ReadOnlyMemory<byte>> KeptOf(List<byte[]> values) => values.Select(KeptOf).ToHashSet(ElementList.ByContent);

    private static ReadOnlyMemory<byte> KeptOf(byte[] value) => value.AsMemory(0, IndexValue.Kept(value).Length);

    private void Change(Key key, byte[] value, bool isAdded)
    {
        byte[] entry = [.. PrefixOf(key), .. IndexPosition.Of(value, key.NameBytes)];
        if (isAdded) Entries.Add(entry);
        else Entries.Remove(entry);
        _mayHaveTimes |= value[0] == (byte)TimeOrder.ByMoment;
        if (value.AsSpan().SequenceEqual(IndexValue.LongArray)) _longArrayCount += isAdded ? 1 : -1;
    }

    private bool IsOfType(Key key) => key.TypeBytes.SequenceEqual(_type) && !key.IsHidden;

    /// <summary>The bucket with its length, without the bucket type.</summary>
    private ReadOnlySpan<byte> PrefixOf(Key key) => key.BucketPrefix[(Wire.WireWriter.VarintSize((ulong)_type.Length) + _type.Length)..];

    /// <summary>False for a key that has only notes. The value of a key with an alias is in another key.</summary>
    private static bool MayExist(ItemTree tree)
    {
        var items = tree.GetEnumerator();
        return items.MoveNext() && (ItemPath.IsOfValue(items.Current.Path) || tree.AnyAt([tree.RootByte, ItemPath.Alias]));
    }
}
