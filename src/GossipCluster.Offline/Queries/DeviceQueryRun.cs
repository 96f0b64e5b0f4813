using System.Globalization;
using System.Numerics;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Client.Queries;
using GossipCluster.Json;
using GossipCluster.Json.Conditions;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Sync;

namespace GossipCluster.Offline.Queries;

/// <summary>One run of a <see cref="DocumentQuery{T}"/> in the file of a device.</summary>
internal sealed class DeviceQueryRun(
    GuardedCopy copy, IBucketIndexes indexes, QueryExpressions query, QueryOptions options, bool showsPartial) : IQueryRun
{
    private const int DeletedAtOnce = 1_000;

    private readonly ResultCheck _check = new(query);

    /// <summary>Deletes those documents that still have the given JSON, and returns their number.</summary>
    public required Func<IReadOnlyList<Found<JsonElement>>, CancellationToken, Task<int>> Delete { get; init; }

    private Search Search => _check.Search;

    public async Task<QueryPage<JsonElement>> FetchAsync(IndexQuery page, CancellationToken cancel)
    {
        var order = new ResultOrder(Search);
        var (found, isPartial) = await RunAsync(search => search.Page(order, page.PageSize, page.After), cancel).ConfigureAwait(false);
        return _check.Filter(found) with { IsPartial = isPartial };
    }

    public async Task<TNumber> TotalAsync<TNumber>(CancellationToken cancel)
        where TNumber : INumber<TNumber>
    {
        var (total, _) = await RunAsync(TotalOf, cancel).ConfigureAwait(false);
        return total;

        TNumber TotalOf(BucketSearch search)
        {
            if (Search.Sum is not { } pointer) return TNumber.CreateChecked(search.AllMatches().Count());

            return TNumber.Parse(TextOf(SumOf(search.AllMatches(), pointer)), NumberStyles.Float, CultureInfo.InvariantCulture);
        }
    }

    public async Task<List<StoredGroup>> GroupsAsync(Subject subject, Clause among, CancellationToken cancel)
    {
        var operand = subject.ToOperand() with { KeepsSpelling = true };
        var (groups, _) = await RunAsync(GroupsOf, cancel).ConfigureAwait(false);
        return groups;

        List<StoredGroup> GroupsOf(BucketSearch search)
        {
            var totals = new SortedDictionary<byte[], ExactNumber>(IndexValue.Ascending);
            var condition = among.ToCondition();
            foreach (var match in search.AllMatches().Where(condition.Holds))
            {
                var value = match.ReadValuesOf(operand) is [[>= IndexValue.Null, ..] scalar] ? scalar : IndexValue.Missing;
                var part = Search.Sum is { } pointer ? SumOf([match], pointer) : ExactNumber.SumOf("1"u8.ToArray())!.Value;
                totals[value] = totals.GetValueOrDefault(value) + part;
            }

            return [.. totals.Select(total => new StoredGroup(JsonOf(total.Key), TextOf(total.Value)))];
        }

        static JsonElement JsonOf(byte[] value) => value[0] < IndexValue.Null ? default : JsonElement.Parse(IndexValue.ToJson(value));
    }

    public async Task<long> DeleteAsync(Action<Found<JsonElement>> check, CancellationToken cancel)
    {
        var count = 0L;
        var part = new IndexQuery { PageSize = DeletedAtOnce };
        while (true)
        {
            var page = await FetchAsync(part, cancel).ConfigureAwait(false);
            foreach (var found in page.Results) check(found);

            var deleted = await Delete(page.Results, cancel).ConfigureAwait(false);
            count += deleted;
            if (deleted < page.Results.Count) continue;
            if (page.Next is null) return count;

            part = part with { After = page.Next };
        }
    }

    private static string TextOf(ExactNumber number) => FormattableString.Invariant($"{number.Units}E-{number.Places}");

    private ExactNumber SumOf(IEnumerable<Candidate> matches, string pointer)
    {
        var member = new IndexedMember(pointer);
        var ifMissing = Scalars.TextOf(Search.Defaults.GetValueOrDefault(pointer)).ToArray();
        var sum = default(ExactNumber);
        foreach (var match in matches)
        {
            foreach (var text in match.TextsOf(member))
                sum += ExactNumber.SumOf(text.IsEmpty ? ifMissing : text) ?? throw NotANumber(match.Key);
        }

        return sum;

        GossipClusterException NotANumber(string key) =>
            new Refusal("not-a-number", $"The member {pointer} of the document '{key}' is no number that a sum can add.").ToException();
    }

    private Task<(T, bool IsPartial)> RunAsync<T>(Func<BucketSearch, T> read, CancellationToken cancel) =>
        Task.Run(() => Run(read, cancel), cancel);

    private (T, bool IsPartial) Run<T>(Func<BucketSearch, T> read, CancellationToken cancel)
    {
        var filter = Clause.AllOf(Search.Where, Search.Scope).ToCondition();
        var (result, stats, tooLarge) = copy.Use(rules =>
        {
            var search = new BucketSearch(rules, indexes, filter, cancel);
            var found = read(search);
            var ofClass = indexes.TooLargeKeys().Where(key => key.StartsWith(query.Scope.KeyPrefix, StringComparison.Ordinal));
            return (found, search.Stats, ofClass.FirstOrDefault(rules.IsTooLarge));
        });

        options.OnStats?.Invoke(stats);
        if (tooLarge is not null) ReportPartial(tooLarge);
        return (result, tooLarge is not null);
    }

    private void ReportPartial(string key)
    {
        options.OnPartial?.Invoke();
        if (showsPartial || options.OnPartial is not null) return;

        var failure = Refusal.DocumentTooLarge(key).ToException();
        throw failure.Saying($"{failure.Sentence} The result may lack it. Accept such results with QueryOptions.OnPartial.");
    }
}
