using System.Globalization;
using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests.Data.Types;

/// <summary>A random history of a key on three replicas, in which each write adds an element of its own or removes what it sees.</summary>
/// <remarks>
/// An element is a number: a member of a set, list or sorted set, a version of a register, or the name of a field. A flag and a HyperLogLog
/// show only how many elements they have. Some writes are repeated on another replica, with the same id.
/// </remarks>
internal sealed class ElementHistory
{
    private const int Steps = 30;

    private static readonly Key Key = Key.Of("t", "b", "k");

    private readonly DataType _type;
    private readonly Random _random;
    private readonly Replica[] _replicas = [TestReplicas.New(0), TestReplicas.New(1), TestReplicas.New(2)];

    // The changes that each replica has.
    private readonly HashSet<Change>[] _known = [[], [], []];
    private int _elements;

    public ElementHistory(DataType type, int seed)
    {
        _type = type;
        _random = new Random(seed);
        for (var i = 0; i < Steps; i++) TakeStep(_random.Next(_replicas.Length), _random.Next(_replicas.Length));
    }

    public List<Change> Changes { get; } = [];

    /// <summary>Checks the value of a replica that has exactly these changes.</summary>
    public void AssertExplained(Replica replica, IReadOnlyCollection<Change> changes)
    {
        var adds = changes.Where(change => change.Added is not null).ToList();
        var certain = ElementsOf(adds);
        certain.ExceptWith(changes.SelectMany(change => change.KnownAsRemoved));

        // An add to a HyperLogLog may write all that its replica has counted as one item.
        var possible = _type == DataType.Hll
            ? ElementsOf(adds.Concat(adds.SelectMany(add => add.Known)).Where(change => change.Added is not null))
            : ElementsOf(adds.Where(add => !changes.Any(change => change.Removed.Contains(add))));

        var value = replica.Read(Key);
        if (value is DataValue.Hll or DataValue.Flag || (value is null && _type is DataType.Hll or DataType.Flag))
        {
            AssertCount(value, certain.Count, possible.Count);
            return;
        }

        var shown = ElementsOf(value);
        Assert.Distinct(shown);
        Assert.Subset(possible, shown.ToHashSet());
        Assert.Superset(certain, shown.ToHashSet());
    }

    private static HashSet<int> ElementsOf(IEnumerable<Change> adds) => [.. adds.Select(add => add.Added!.Value)];

    private static List<int> ElementsOf(DataValue? value) => value switch
    {
        DataValue.Elements elements => [.. elements.Items.Select(NumberOf)],
        DataValue.Scores scores => [.. scores.Members.Select(member => NumberOf(member.Name))],
        DataValue.Register register => [.. register.Versions.Select(version => NumberOf(version.Value))],
        DataValue.Map map => [.. map.Fields.SelectMany(field => ElementsOf(field.Value))],
        _ => [],
    };

    private static int NumberOf(ReadOnlyMemory<byte> text) => int.Parse(Encoding.UTF8.GetString(text.Span), CultureInfo.InvariantCulture);

    private static string TextOf(int element) => element.ToString(CultureInfo.InvariantCulture);

    private void AssertCount(DataValue? value, int least, int most)
    {
        if (_type == DataType.Hll) Assert.InRange((value as DataValue.Hll)?.Estimate ?? 0, least, most);
        else Assert.InRange(value is DataValue.Flag { Enabled: true } ? 1 : 0, Math.Min(least, 1), Math.Min(most, 1));
    }

    private void TakeStep(int at, int other)
    {
        switch (_random.Next(10))
        {
            case < 3:
                Add(at, _elements++, hasId: false);
                break;
            case < 5:
                Add(at, _elements, hasId: true);
                Add(other, _elements++, hasId: true);
                break;
            case < 7:
                Remove(at);
                break;
            default:
                if (at != other) TestReplicas.Sync(_replicas[at], _replicas[other]);
                _known[at].UnionWith(_known[other]);
                break;
        }
    }

    private void Add(int at, int element, bool hasId)
    {
        var text = Operation.Utf8(TextOf(element));
        Operation operation = _type switch
        {
            DataType.Set => new Operation.UpdateSet(text, []),
            DataType.GSet => new Operation.AddToGSet(text),
            DataType.Hll => new Operation.AddToHll(text),
            DataType.Flag => new Operation.SetFlag(true),
            DataType.Register => new Operation.Assign(text[0]),
            DataType.List => new Operation.UpdateList([], text),
            DataType.SortedSet => new Operation.UpdateSortedSet([new ScoredMember(text[0], 1)], []),
            _ => Operation.UpdateField(DataType.Register, TextOf(element), new Operation.Assign(text[0])),
        };
        var replaced = _type is DataType.Register or DataType.Flag ? LiveAt(at) : [];
        Write(at, operation, hasId ? new WriteId(TimeOf(element), (ulong)element) : null, element, replaced);
    }

    private void Remove(int at)
    {
        var live = LiveAt(at);
        if (live.Count == 0) return;
        var element = live[_random.Next(live.Count)].Added!.Value;
        var text = Operation.Utf8(TextOf(element));
        Operation operation = (_random.Next(3), _type) switch
        {
            (> 0, DataType.Set) => new Operation.UpdateSet([], text),
            (> 0, DataType.List) => new Operation.UpdateList([], []) { Remove = text },
            (> 0, DataType.SortedSet) => new Operation.UpdateSortedSet([], text),
            (> 0, DataType.Map) => Operation.RemoveField(DataType.Register, TextOf(element)),
            (> 0, DataType.Flag) => new Operation.SetFlag(false),
            _ => Operation.Delete.Instance,
        };
        var removesAll = operation is Operation.Delete or Operation.SetFlag;
        Write(at, operation, id: null, added: null, removesAll ? live : live.FindAll(add => add.Added == element));
    }

    private List<Change> LiveAt(int at)
    {
        var removed = ElementsOf(_known[at].SelectMany(change => change.Removed));
        return Changes.FindAll(change => change.Added is { } element && _known[at].Contains(change) && !removed.Contains(element));
    }

    private static long TimeOf(int element) => 1_700_000_000_000 + element;

    private void Write(int at, Operation operation, WriteId? id, int? added, List<Change> removed)
    {
        var now = DateTimeOffset.FromUnixTimeMilliseconds(TimeOf(_elements));
        var result = _replicas[at].Stage(_type, Key, operation, new WriteContext(now, Id: id));
        Assert.True(result.Error?.Problem is null or OperationProblem.NotPresent, result.Error?.Sentence);
        foreach (var record in _replicas[at].CommitAll().Records)
        {
            var change = new Change(record, added, removed, [.. _known[at]]);
            Changes.Add(change);
            _known[at].Add(change);
        }
    }

    /// <summary>The delta of a write, the element that it adds, the adds that it removes, and all changes that its replica had.</summary>
    internal sealed class Change(Record delta, int? added, List<Change> removed, List<Change> known)
    {
        public Record Delta => delta;

        public int? Added => added;

        public List<Change> Removed => removed;

        public List<Change> Known => known;

        /// <summary>The note of a remove hides every copy of an add with an id, and may repeat the notes of earlier removes.</summary>
        public IEnumerable<int> KnownAsRemoved => ElementsOf(known.Append(this).SelectMany(change => change.Removed));
    }
}
