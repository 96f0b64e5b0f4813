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
    private readonly ResultCheck _check = new(query);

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

            var sum = SumOf(search.AllMatches(), pointer);
            var text = FormattableString.Invariant($"{sum.Units}E-{sum.Places}");
            return TNumber.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
        }
    }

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
