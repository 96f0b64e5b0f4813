using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Indexes;

/// <summary>One index of one replica. It is derived from the durable keys, and is never sent (docs/design.md#queries).</summary>
/// <remarks>
/// <see cref="IndexShape"/> describes the entries. The index is built in the order of <see cref="KeyTable.Walk"/>, and follows
/// the changes of the keys that this walk has passed.
/// <para>
/// The index has the values that the replica shows, and those that it will show when items expire. The index of one pointer also has every
/// other live version of its member, because another replica may have removed the version that wins here.
/// </para>
/// <para>
/// A time that is not spelled as in RFC 3339 has two entries: its text and its moment. A query sees only one of the two, because entries at
/// the other place would be candidates that it reads in vain. Prefixes use the text.
/// </para>
/// </remarks>
internal sealed class ReplicaIndex(IndexDefinition definition, ReplicaTable table, IndexRules rules)
{
    // A table of keys with long arrays takes several steps.
    private const int StepEntriesMax = 8192;
    private const int HashBytes = 20;

    private readonly byte[] _type = Encoding.UTF8.GetBytes(definition.Type);

    // The hashes of the keys with KeyTuples.NeedsRead.
    private readonly HashSet<ulong> _needingRead = [];
    private readonly bool[] _mayLack = new bool[IndexShape.PartsMax];
    private TupleFinder? _finder;
    private ulong _builtUpTo;
    private int _sumCount;
    private int _longArrayCount;
    private bool _mayHaveTimes;

    public IndexDefinition Definition => definition;

    public IndexRules Rules => rules;

    public IndexShape Shape { get; } = IndexShape.Of(definition.Name);

    /// <summary>The approximate memory that the index takes.</summary>
    public long Bytes => Entries.Bytes + ((long)_needingRead.Count * HashBytes);

    public SortedEntries Entries { get; private set; } = new();

    public bool IsBuilt => _builtUpTo == KeyTable.WalkEnd;

    /// <summary>True if the member has increments in any document, or lies in elements, whose edits merge.</summary>
    public bool HasSums => _sumCount > 0;

    /// <summary>True if any entry has the value <see cref="IndexValue.LongArray"/>.</summary>
    public bool HasLongArrays => _longArrayCount > 0;

    /// <summary>False if no entry has the kind of a <see cref="TimeOrder"/>.</summary>
    public bool MayHaveTimes => _mayHaveTimes;

    /// <summary>False if each entry stands for one key that exists.</summary>
    public bool NeedsReads => _needingRead.Count > 0;

    /// <summary>False if no document lacks a member after the first.</summary>
    public bool MayLack(int part) => _mayLack[part];

    /// <summary>False if the only entry of a key shows all that a read of its indexed members would show.</summary>
    public bool NeedsRead(ReadOnlySpan<byte> name, Key bucket) =>
        NeedsReads && _needingRead.Contains(IndexPosition.KeyNamed(name, bucket).Hash);

    /// <summary>True if a change of the key needs <see cref="Update"/>.</summary>
    public bool Follows(Key key) => IsOfType(key) && KeyTable.PositionOf(key) < _builtUpTo;

    /// <summary>Forgets all entries, so that the index is built again.</summary>
    public void Reset()
    {
        Entries = new SortedEntries();
        _builtUpTo = 0;
        _sumCount = 0;
        _longArrayCount = 0;
        _needingRead.Clear();
    }

    /// <summary>The content of a built index as it is now. Copies no entries.</summary>
    public StoredIndex Freeze() => new(definition, Entries.Freeze(), [.. _needingRead])
    {
        SumCount = _sumCount,
        LongArrayCount = _longArrayCount,
        MayHaveTimes = _mayHaveTimes,
        MayLack = [.. _mayLack],
    };

    /// <summary>Adds the next part of what <see cref="Freeze"/> has returned. The index then counts as built.</summary>
    public void Load(StoredIndex part)
    {
        foreach (var leaf in part.Leaves) Entries.Load(leaf.ToArray());
        _needingRead.UnionWith(part.NeedingRead);
        _sumCount = part.SumCount;
        _longArrayCount = part.LongArrayCount;
        _mayHaveTimes = part.MayHaveTimes;
        part.MayLack.CopyTo(_mayLack, 0);
        _builtUpTo = KeyTable.WalkEnd;
    }

    /// <summary>Adds the next keys, at most one table of them.</summary>
    /// <param name="keys">The keys of the replica.</param>
    /// <param name="rows">The rows that are loaded; null to wait for the disk instead.</param>
    /// <returns>The work in bytes, and the cold key at which it has stopped because <paramref name="rows"/> lacks it.</returns>
    public (long Work, KeyEntry? Cold) BuildStep(KeyTable keys, RowsAhead? rows = null)
    {
        var countBefore = Entries.Count;
        var part = keys.Walk(_builtUpTo, out _, out var next);
        var missing = part.Where(entry => IsOfType(entry.Key) && !Follows(entry.Key)).OrderBy(entry => KeyTable.PositionOf(entry.Key));
        var bytes = 0L;
        foreach (var entry in missing)
        {
            // Keys with the same position belong to the same step.
            var mayStop = !Follows(entry.Key);
            if (Entries.Count - countBefore >= StepEntriesMax && mayStop) return (Work(), null);

            var items = rows?.Has(entry) == true ? rows.Take(entry) : null;
            if (items is null && rows is not null && mayStop)
            {
                rows.Plan(missing);
                return (Work(), entry);
            }

            Update(entry.Key, ItemTree.Empty, items ?? entry.Value);
            bytes += entry.IsCold ? entry.ByteCount : 0;
            _builtUpTo = KeyTable.PositionOf(entry.Key) + 1;
        }

        _builtUpTo = next;
        return (Work(), null);

        long Work() => bytes + ((part.Count + Entries.Count - countBefore) * Slicer.LookupBytes);
    }

    public void Update(Key key, ItemTree before, ItemTree after)
    {
        _finder ??= new TupleFinder(Shape, table, rules);
        if (_finder.AreSame(before, after)) return;

        var old = _finder.TextsOf(before);
        var current = _finder.TextsOf(after);
        if (!old.IsSameAs(current)) Replace(key, _finder.TuplesOf(key, old), _finder.TuplesOf(key, current));
    }

    /// <summary>The keys of a bucket that may have one of <see cref="IndexShape.UniqueValuesIn"/>.</summary>
    public IEnumerable<Key> KeysWith(byte[] values, Key bucket) => KeysAt(Shape.TupleOf(values), bucket).Concat(LongArraysOf(bucket));

    /// <summary>The keys of a bucket that have too many tuples for the index.</summary>
    public IEnumerable<Key> LongArraysOf(Key bucket) => HasLongArrays ? KeysAt(IndexShape.TupleOfLongArrays, bucket) : [];

    /// <summary>The start of the entries of a key's bucket: the bucket with its length, without the bucket type.</summary>
    public static ReadOnlySpan<byte> PrefixOf(Key key)
    {
        var typeLength = key.TypeBytes.Length;
        return key.BucketPrefix[(WireWriter.VarintSize((ulong)typeLength) + typeLength)..];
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

    private IEnumerable<Key> KeysAt(byte[] tuple, Key bucket)
    {
        byte[] start = [.. PrefixOf(bucket), .. tuple];
        var entries = Entries.Between(start, [.. start, byte.MaxValue], isDescending: false);
        return entries.Select(entry => IndexPosition.KeyNamed(entry.AsSpan(start.Length), bucket));
    }

    private void Replace(Key key, KeyTuples old, KeyTuples current)
    {
        _sumCount += (current.HasSums ? 1 : 0) - (old.HasSums ? 1 : 0);
        if (current.NeedsRead) _needingRead.Add(key.Hash);
        else if (old.NeedsRead) _needingRead.Remove(key.Hash);

        ChangeAll(key, old.Tuples, except: current.Tuples, isAdded: false);
        ChangeAll(key, current.Tuples, except: old.Tuples, isAdded: true);
    }

    private void ChangeAll(Key key, List<byte[]> tuples, List<byte[]> except, bool isAdded)
    {
        foreach (var tuple in tuples)
        {
            if (except.BinarySearch(tuple, IndexPosition.Ascending) < 0) Change(key, tuple, isAdded);
        }
    }

    private void Change(Key key, byte[] tuple, bool isAdded)
    {
        byte[] entry = [.. PrefixOf(key), .. tuple, .. key.NameBytes];
        if (isAdded) Entries.Add(entry);
        else Entries.Remove(entry);

        _mayHaveTimes |= tuple[0] == (byte)TimeOrder.ByMoment;
        if (tuple.AsSpan().SequenceEqual(IndexShape.TupleOfLongArrays)) _longArrayCount += isAdded ? 1 : -1;
        else if (isAdded) NoteMissing(tuple);
    }

    private void NoteMissing(byte[] tuple)
    {
        for (var part = 1; part < Shape.Parts.Count; part++)
            _mayLack[part] |= Shape.Parts[part].ValueIn(Shape.Skip(tuple, part)).SequenceEqual(IndexValue.Missing);
    }

    private bool IsOfType(Key key) => key.TypeBytes.SequenceEqual(_type) && !key.IsHidden;
}
