using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Tests;

/// <summary>A live or superseded fact in the model. Facts are compared by identity.</summary>
internal sealed class Fact(Deed deed, string node, char kind, string element, object? payload)
{
    public Deed Deed { get; } = deed;

    /// <summary>The path of fields, each after a slash; empty at the root.</summary>
    public string Node { get; } = node;

    /// <summary>P for presence, V for a value, E for an element, N for the note of a reset.</summary>
    public char Kind { get; } = kind;

    public string Element { get; } = element;

    public object? Payload { get; } = payload;
}

/// <summary>What one write did in the model: the facts that it added and those that it superseded.</summary>
internal sealed class Deed(int writer, int number, Key key)
{
    public int Writer { get; } = writer;

    /// <summary>Numbers all deeds. Of two deeds by one writer, the later one has the greater number.</summary>
    public int Number { get; } = number;

    public Key Key { get; } = key;

    public List<Fact> Added { get; } = [];

    public HashSet<Fact> Superseded { get; } = [];

    /// <summary>True if the context may have seen a part of a share that it did not read. A replica may refuse such a write.</summary>
    public bool MayBeOutdated { get; set; }
}

/// <summary>What a client knew when it read a key: the deeds, and the facts that counted.</summary>
internal sealed record Observation(IReadOnlySet<Deed> Deeds, List<Fact> Visible);

/// <summary>A simple model of the data types: the state of a replica is the set of deeds that it knows.</summary>
/// <remarks>
/// The model has no clocks, dots, trees or deltas. A fact is live if a known deed added it and no known deed superseded it. The model is slow and simple
/// on purpose. Replicas must agree with it after every step of every history.
/// <para>A share lists its increments one by one. A reset notes the last increment that it saw of each writer.</para>
/// </remarks>
internal static class Oracle
{
    public const int HllItemsMax = 16;

    public static List<Fact> Live(IEnumerable<Deed> known, Key key)
    {
        var ofKey = known.Where(deed => deed.Key == key).ToList();
        var dead = ofKey.SelectMany(deed => deed.Superseded).ToHashSet();
        return [.. ofKey.SelectMany(deed => deed.Added).Where(fact => !dead.Contains(fact))];
    }

    /// <summary>The live facts that make the value: no notes, and of each share only the increments that no reset saw.</summary>
    public static List<Fact> Visible(List<Fact> live) =>
    [
        .. from fact in live
           where fact.Kind != 'N' && !IsReset(fact, live)
           select fact.Payload is Share share
               ? new Fact(fact.Deed, fact.Node, fact.Kind, fact.Element, share with { ResetUpTo = ResetUpTo(fact, live) })
               : fact,
    ];

    /// <summary>Does an operation. Returns the reason if it is refused, otherwise null.</summary>
    /// <param name="deed">The deed that receives the facts.</param>
    /// <param name="live">The live facts before the operation.</param>
    /// <param name="observed">What the context has seen; null without a context.</param>
    public static OperationProblem? Do(Deed deed, List<Fact> live, Operation operation, Observation? observed, long timestamp)
    {
        var doing = new Doing(deed, [.. live], observed, timestamp);
        return doing.Do("", operation);
    }

    public static string Value(DataType type, List<Fact> live) =>
        Visible(live) is { Count: > 0 } visible ? ValueAt(type, "", visible) : "nothing";

    private static string ValueAt(DataType type, string node, List<Fact> live)
    {
        var here = live.Where(fact => fact.Node == node).ToList();
        var values = here.Where(fact => fact.Kind == 'V').ToList();
        switch (type)
        {
            case DataType.Counter:
                return Counting(values).Aggregate(Int128.Zero, (sum, amount) => sum + (Int128)amount).ToString(null, null);
            case DataType.Set or DataType.GSet:
                return "[" + string.Join(',', here.Where(fact => fact.Kind == 'E').Select(fact => fact.Element).Distinct().Order(StringComparer.Ordinal)) + "]";
            case DataType.Register:
                return string.Join('|', values
                    .OrderByDescending(fact => ((Written)fact.Payload!).At).ThenByDescending(fact => fact.Deed.Writer).ThenByDescending(fact => fact.Deed.Number)
                    .Select(fact => $"{((Written)fact.Payload!).Text}@{((Written)fact.Payload!).At}"));
            case DataType.List:
                return "[" + string.Join(',', here.Where(fact => fact.Kind == 'E').GroupBy(fact => (Position)fact.Payload!, fact => fact.Element)
                    .OrderBy(same => (same.Key.Order, same.Key.Writer, same.Key.Index)).Select(same => same.Max(StringComparer.Ordinal))) + "]";
            case DataType.SortedSet:
                return "[" + string.Join(',', here.Where(fact => fact.Kind == 'E')
                    .GroupBy(fact => fact.Element, (name, parts) => (Name: name, Score: Sum(parts)))
                    .OrderBy(member => member.Score).ThenBy(member => member.Name, StringComparer.Ordinal).Select(member => $"{member.Name}={member.Score}")) + "]";
            case DataType.Flag:
                return values.Count > 0 ? "true" : "false";
            case DataType.Hll:
                var registers = new HllRegisters();
                foreach (var element in values.SelectMany(fact => (IEnumerable<string>)fact.Payload!)) registers.Add(Convert.FromHexString(element), out _);
                return $"~{registers.Estimate()}";
            default:
                var fields = live.Where(fact => fact.Node.StartsWith(node + "/", StringComparison.Ordinal))
                    .Select(fact => fact.Node[(node.Length + 1)..].Split('/')[0]).Distinct()
                    .OrderBy(name => Convert.ToHexString(Show.Utf8(name)), StringComparer.Ordinal);
                return "{" + string.Join(' ', fields.Select(name => $"{name}={ValueAt(TypeOf(name), $"{node}/{name}", live)}")) + "}";
        }
    }

    private static DataType TypeOf(string field) => Enum.Parse<DataType>(field[(field.LastIndexOf('_') + 1)..], ignoreCase: true);

    /// <summary>The last score plus all increments.</summary>
    private static double Sum(IEnumerable<Fact> parts)
    {
        var last = parts.Select(part => part.Payload).OfType<Score>().MaxBy(score => (score.At, score.Number));
        return (last?.Number ?? 0) + (double)Counting(parts).Sum();
    }

    /// <summary>The amounts that count in the visible facts of one number. Each counts once, however many shares list it.</summary>
    private static IEnumerable<decimal> Counting(IEnumerable<Fact> facts) =>
        from fact in facts
        where fact.Payload is Share
        group fact by fact.Deed.Writer into ofWriter
        let newest = (Share)ofWriter.MaxBy(fact => fact.Deed.Number)!.Payload!
        from increment in newest.Increments
        where increment.Deed > newest.ResetUpTo
        select increment.Amount;

    private static bool IsReset(Fact fact, List<Fact> live) => fact.Payload is Share && ResetUpTo(fact, live) >= fact.Deed.Number;

    private static int ResetUpTo(Fact share, List<Fact> live) => NotesAbout(share.Node, share.Element, share.Deed.Writer, live)
        .Select(note => ((Note)note.Payload!).UpTo)
        .Append(((Share)share.Payload!).ResetUpTo)
        .Max();

    private static List<Fact> NotesAbout(string node, string element, int writer, List<Fact> live) =>
        live.FindAll(fact => fact.Node == node && fact.Element == element && fact.Payload is Note note && note.Writer == writer);

    private sealed record Written(long At, string Text);

    private sealed record Position(long Order, int Writer, int Index);

    private sealed record Score(double Number, long At);

    /// <summary>One writer's increments, each with the number of its deed. Those up to <paramref name="ResetUpTo"/> were reset.</summary>
    private sealed record Share(List<(int Deed, decimal Amount)> Increments, int ResetUpTo);

    /// <summary>A reset saw the increments of a writer up to the deed with this number.</summary>
    private sealed record Note(int Writer, int UpTo);

    private sealed class Doing(Deed deed, List<Fact> live, Observation? observed, long timestamp)
    {
        private readonly List<Fact> _before = [.. live];

        public OperationProblem? Do(string node, Operation operation) => operation switch
        {
            Operation.Increment increment => Increment(node, increment.By),
            Operation.UpdateSet update => RemoveElements(node, update) ?? AddElements(node, update.Add),
            Operation.AddToGSet add => AddElements(node, add.Add),
            Operation.AddToHll add => Count(node, add.Add),
            Operation.Assign assign => Replace(node, new Written(timestamp, Show.Hex(assign.Value))),
            Operation.SetFlag flag => SetFlag(node, flag.Enabled),
            Operation.UpdateMap map => UpdateMap(node, map),
            Operation.UpdateList list => UpdateList(node, list),
            Operation.UpdateSortedSet sorted => RemoveMembers(node, sorted) ?? AddMembers(node, sorted),
            Operation.Delete => Delete(),
            _ => throw new System.Diagnostics.UnreachableException(),
        };

        private OperationProblem? Increment(string node, long by)
        {
            if (by == 0 && At(node, 'V').Count > 0) return null;
            var total = AddToShare(node, 'V', "", by).Increments.Sum(increment => increment.Amount);
            return total is > long.MaxValue or < long.MinValue ? OperationProblem.CounterOverflow : null;
        }

        private Share AddToShare(string node, char kind, string element, decimal amount)
        {
            var own = Stored(node, kind, element).FindAll(fact => fact.Payload is Share && fact.Deed.Writer == deed.Writer);
            var share = own.Find(Counts) is { } last
                ? new Share([.. ((Share)last.Payload!).Increments, (deed.Number, amount)], ResetUpTo(last, _before))
                : new Share([(deed.Number, amount)], deed.Number - 1);
            Supersede(own);
            Supersede(NotesAbout(node, element, deed.Writer, live));
            Add(node, kind, element, share);
            return share;
        }

        /// <summary>Supersedes the observed facts of a place, and notes the shares that the client saw there.</summary>
        private void Remove(Func<Fact, bool> isInPlace)
        {
            var there = live.FindAll(fact => Counts(fact) && isInPlace(fact));
            var seen = there.FindAll(IsObserved);
            var read = observed?.Visible.Where(isInPlace).ToList() ?? [];
            deed.MayBeOutdated |= there.Except(seen).Any(fact => fact.Payload is Share && MayHaveSeenPart(fact, read));
            Supersede(seen);
            live.RemoveAll(seen.Contains);
            NoteShares([.. seen, .. read]);
        }

        private bool MayHaveSeenPart(Fact share, List<Fact> read) =>
            !read.Exists(fact => fact.Payload is Share && ChainOf(fact) == ChainOf(share))
            && observed!.Deeds.Any(known => known.Writer == share.Deed.Writer && known.Number > ResetUpTo(share, _before));

        private void NoteShares(IEnumerable<Fact> seen)
        {
            foreach (var chain in seen.Where(fact => fact.Payload is Share).GroupBy(ChainOf))
            {
                var (node, element, writer) = chain.Key;
                var upTo = chain.Max(fact => fact.Deed.Number);
                var notes = NotesAbout(node, element, writer, live);
                if (notes.Exists(note => ((Note)note.Payload!).UpTo >= upTo)) continue;
                Supersede(notes);
                live.RemoveAll(notes.Contains);
                Add(node, 'N', element, new Note(writer, upTo));
            }
        }

        private static (string Node, string Element, int Writer) ChainOf(Fact share) => (share.Node, share.Element, share.Deed.Writer);

        private OperationProblem? RemoveElements(string node, Operation.UpdateSet update)
        {
            var added = update.Add.Select(element => Show.Hex(element)).ToHashSet();
            foreach (var element in update.Remove.Select(element => Show.Hex(element)).Distinct())
            {
                var there = At(node, 'E').Where(fact => fact.Element == element).ToList();
                if (observed is null && there.Count == 0) return OperationProblem.NotPresent;
                if (!added.Contains(element)) Remove(fact => fact.Node == node && fact.Kind == 'E' && fact.Element == element);
            }

            return null;
        }

        private OperationProblem? AddElements(string node, IReadOnlyList<ReadOnlyMemory<byte>> elements)
        {
            MakePresent(node);
            foreach (var element in elements.Select(element => Show.Hex(element)).Distinct())
            {
                Supersede(At(node, 'E').Where(fact => fact.Element == element));
                Add(node, 'E', element, null);
            }

            return null;
        }

        private OperationProblem? UpdateList(string node, Operation.UpdateList list)
        {
            var elements = At(node, 'E');
            var named = elements.Where(fact => list.Remove.Any(value => Show.Hex(value) == fact.Element)).Select(fact => fact.Payload).ToHashSet();
            Supersede(elements.Where(fact => named.Contains(fact.Payload) && IsObserved(fact)));
            MakePresent(node);
            var orders = elements.Select(fact => ((Position)fact.Payload!).Order).DefaultIfEmpty().ToList();
            foreach (var (index, value) in list.Prepend.Index()) Add(node, 'E', Show.Hex(value), new Position(Math.Min(-timestamp, orders.Min() - 1), deed.Writer, index));
            foreach (var (index, value) in list.Append.Index()) Add(node, 'E', Show.Hex(value), new Position(Math.Max(timestamp, orders.Max() + 1), deed.Writer, index));
            return null;
        }

        private OperationProblem? RemoveMembers(string node, Operation.UpdateSortedSet sorted) =>
            RemoveElements(node, new Operation.UpdateSet([], [.. sorted.Remove.Where(name => sorted.Add.All(member => !member.Name.Span.SequenceEqual(name.Span)))]));

        private OperationProblem? AddMembers(string node, Operation.UpdateSortedSet sorted)
        {
            MakePresent(node);
            foreach (var member in sorted.Add.GroupBy(member => Show.Hex(member.Name)))
            {
                if (sorted.IsIncrement) AddToShare(node, 'E', member.Key, (decimal)member.Last().Score);
                else SetScore(node, member.Key, member.Last().Score);
            }

            return null;
        }

        private void SetScore(string node, string member, double number)
        {
            var replaced = Stored(node, 'E', member);
            var at = replaced.Select(fact => fact.Payload).OfType<Score>().Select(score => score.At + 1).Append(timestamp).Max();
            Supersede(replaced);
            Add(node, 'E', member, new Score(number, at));
            NoteShares(replaced.Where(Counts));
        }

        private OperationProblem? Count(string node, IReadOnlyList<ReadOnlyMemory<byte>> elements)
        {
            var items = At(node, 'V');
            var before = items.SelectMany(fact => (IEnumerable<string>)fact.Payload!).ToList();
            var registers = new HllRegisters();
            foreach (var element in before) registers.Add(Convert.FromHexString(element), out _);
            var update = elements.Where(element => registers.Add(element.Span, out _)).Select(element => Show.Hex(element)).ToList();
            if (update.Count == 0 && items.Count > 0) return null;
            if (items.Count >= HllItemsMax)
            {
                Supersede(items);
                update.AddRange(before);
            }

            Add(node, 'V', "", update);
            return null;
        }

        private OperationProblem? Replace(string node, object payload)
        {
            Supersede(At(node, 'V'));
            Add(node, 'V', "", payload);
            return null;
        }

        private OperationProblem? SetFlag(string node, bool enabled)
        {
            MakePresent(node);
            if (enabled) return Replace(node, true);
            Supersede(At(node, 'V').Where(IsObserved));
            return null;
        }

        private OperationProblem? UpdateMap(string node, Operation.UpdateMap map)
        {
            MakePresent(node);
            foreach (var field in map.Remove.Distinct())
            {
                var path = $"{node}/{field}";
                bool IsBelow(Fact fact) => fact.Node == path || fact.Node.StartsWith(path + "/", StringComparison.Ordinal);
                if (observed is null && !live.Where(Counts).Any(IsBelow)) return OperationProblem.NotPresent;
                Remove(IsBelow);
            }

            foreach (var (field, operation) in map.Update)
            {
                if (Do($"{node}/{field}", operation) is { } problem) return problem;
            }

            return null;
        }

        private OperationProblem? Delete()
        {
            if (observed is null && !live.Exists(Counts)) return OperationProblem.NotPresent;
            Remove(_ => true);
            return null;
        }

        private bool IsObserved(Fact fact) => observed is null || observed.Deeds.Contains(fact.Deed);

        private bool Counts(Fact fact) => fact.Kind != 'N' && !IsReset(fact, _before);

        /// <summary>The live facts of an element, including shares that were reset.</summary>
        private List<Fact> Stored(string node, char kind, string element) =>
            live.FindAll(fact => fact.Node == node && fact.Kind == kind && fact.Element == element);

        private List<Fact> At(string node, char kind) => live.FindAll(fact => fact.Node == node && fact.Kind == kind && Counts(fact));

        private void MakePresent(string node)
        {
            if (At(node, 'P').Count == 0) Add(node, 'P', "", null);
        }

        private void Add(string node, char kind, string element, object? payload) => deed.Added.Add(new Fact(deed, node, kind, element, payload));

        private void Supersede(IEnumerable<Fact> facts) => deed.Superseded.UnionWith(facts);
    }
}
