using System.Text;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Client.Queries;
using GossipCluster.Json.Conditions;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Queries;

/// <summary>Finds one page, or all matches, in one moment of a bucket.</summary>
/// <remarks>
/// Indexes have only confirmed documents, so a write or a refusal never touches them. A search skips the entries of the documents that
/// the outbox changes, and tests those documents in memory.
/// </remarks>
internal sealed class BucketSearch
{
    private readonly BucketCopy _copy;
    private readonly IBucketIndexes _indexes;
    private readonly CancellationToken _cancel;
    private readonly Condition _filter;
    private readonly Condition _widened;
    private readonly HashSet<string> _testedKeys = new(StringComparer.Ordinal);
    private readonly HashSet<Subject> _scanned = [];
    private long _entryCount;
    private long _documentCount;

    public BucketSearch(BucketCopy copy, IBucketIndexes indexes, Condition filter, CancellationToken cancel)
    {
        _copy = copy;
        _indexes = indexes;
        _cancel = cancel;
        _filter = filter;
        _widened = filter.Widened();
    }

    public QueryStats Stats =>
        new(string.Join(',', _scanned.Select(one => QuerySyntax.TextOf(new SortPart(one, Descends: false)))), _entryCount, _documentCount);

    /// <summary>In any order.</summary>
    public IEnumerable<Candidate> AllMatches()
    {
        _indexes.Prepare([.. _widened.Subjects()], _copy.IsConfirmed);
        return ChangedMatches().Concat(MatchesIn(Lookup.Smallest(_widened, _indexes)));
    }

    public QueryPage<JsonElement> Page(ResultOrder order, int size, string? cursor)
    {
        var page = new PageResults(order, size, cursor);
        _indexes.Prepare([.. _widened.Subjects(), .. order.Subjects], _copy.IsConfirmed);
        foreach (var match in ChangedMatches()) page.Add(match);

        var lookup = _indexes.Has(order.First.Subject) ? FillInOrder(page, order, size) : Lookup.Smallest(_widened, _indexes);
        foreach (var match in lookup is null ? [] : MatchesIn(lookup)) page.Add(match);
        return page.ToPage();
    }

    /// <summary>Reads the index of the order until the page is complete. Returns a lookup instead as soon as that is cheaper.</summary>
    /// <remarks>
    /// If m of n documents match, a page takes about size * n / m entries in order, or m entries of a lookup. The matches can also all be
    /// at the far end. So each time the work has doubled, a lookup of twice the size is good enough.
    /// </remarks>
    private Lookup? FillInOrder(PageResults page, ResultOrder order, int size)
    {
        var limit = 1 + (long)Math.Sqrt((double)size * _copy.ConfirmedCount);
        if (Lookup.Below(limit, _widened, _indexes) is { } narrow) return narrow;

        foreach (var (key, position) in EntriesInOrder(page, order))
        {
            if (!page.StartsAfter(position) && MatchOf(key, _filter) is { } match) page.Add(match);
            if (_entryCount < limit) continue;

            limit *= 2;
            if (Lookup.Below(limit, _widened, _indexes) is { } wider) return wider;
        }

        return null;
    }

    /// <summary>Missing members sort as their default. So they are a second sorted run, which can belong anywhere.</summary>
    private IEnumerable<(string Key, byte[][] Position)> EntriesInOrder(PageResults page, ResultOrder order)
    {
        var (subject, descends) = order.First;
        var ofOrder = _widened.Terms.OfType<Condition.Test>().FirstOrDefault(test => Subject.Of(test.Operand) == subject);
        var wanted = ofOrder?.Values ?? ValueSet.All;
        if (subject == Subject.Key) return Run(wanted.Intersect(page.RemainingValues));

        // The cursor has only the kept part of its value.
        var remaining = wanted.Kept().Intersect(page.RemainingValues);
        return Run(remaining.Intersect(ValueSet.Missing.Complement())).Concat(Run(wanted.Intersect(ValueSet.Missing)));

        IEnumerable<(string, byte[][])> Run(ValueSet values) => Scan(subject, values, descends)
            .Select(entry => (entry.Key, Position: order.StartOf(entry.Value, entry.Key)))
            .TakeWhile(entry => !page.EndsBefore(entry.Position));
    }

    private IEnumerable<Candidate> ChangedMatches() =>
        _copy.ChangedDocuments().Select(changed => new Candidate(changed.Key, _ => changed.Json)).Where(_filter.Holds);

    private IEnumerable<Candidate> MatchesIn(Lookup lookup)
    {
        foreach (var test in lookup.Tests)
        {
            // An entry proves the test that has found it.
            var rest = test.Values.IsShort ? new Condition.All([.. _filter.Terms.Where(term => !IsMetBy(term, test))]) : _filter;
            foreach (var (_, key) in Scan(Subject.Of(test.Operand), test.Values, descends: false))
            {
                if (MatchOf(key, rest) is { } match) yield return match;
            }
        }

        static bool IsMetBy(Condition term, Condition.Test test) =>
            term is Condition.Either either ? either.Parts.Contains(test) : term == test;
    }

    private IEnumerable<(byte[] Value, string Key)> Scan(Subject subject, ValueSet values, bool descends)
    {
        _scanned.Add(subject);
        foreach (var entry in _indexes.Scan(subject, values, descends))
        {
            _cancel.ThrowIfCancellationRequested();
            _entryCount++;
            yield return entry;
        }
    }

    private Candidate? MatchOf(string key, Condition filter)
    {
        if (!_copy.ShowsConfirmedText(key) || !_testedKeys.Add(key)) return null;

        var candidate = new Candidate(key, Read, _indexes);
        return filter.Holds(candidate) ? candidate : null;
    }

    private byte[] Read(string key)
    {
        _documentCount++;
        return Encoding.UTF8.GetBytes(_copy.Read(key)!);
    }
}
