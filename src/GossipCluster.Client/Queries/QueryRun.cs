using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Client.Queries;

/// <summary>The requests of one run of a <see cref="DocumentQuery{T}"/>.</summary>
internal sealed partial class QueryRun : IQueryRun
{
    private const int PageSizeMax = 1_000;
    private const int ScannedKeysMax = 10_000;
    private const int RequestBytesMax = 60_000;

    private readonly IGossipCluster _client;
    private readonly DataKey _bucket;
    private readonly Type _class;
    private readonly QueryOptions _options;
    private readonly Search _search;
    private readonly ResultCheck _check;

    public QueryRun(IGossipCluster client, DataKey bucket, QueryExpressions query, QueryOptions options)
    {
        _client = client;
        _bucket = bucket;
        _class = query.Class;
        _options = options;
        _check = new ResultCheck(query);
        _search = _check.Search;
    }

    /// <summary>True if the caller's result has a place to say that it is partial.</summary>
    public bool ShowsPartial { get; init; }

    public bool CanSkip => !_check.DoubtsAll;

    public Func<string, CancellationToken, IAsyncEnumerable<QueryPage<JsonElement>>> RestOfScan => RestOfScanAsync;

    public async Task<QueryPage<JsonElement>> FetchAsync(IndexQuery page, CancellationToken cancel)
    {
        if (_search.Where.IsFalse) return new QueryPage<JsonElement>([], Next: null);

        var request = QuerySyntax.RequestOf(_search);
        request["limit"] = page.PageSize;
        if (page.Skip > 0) request["skip"] = page.Skip;
        var answer = await SendAsync(request, page.After, cancel);
        return _check.Filter(answer.ToPage());
    }

    public async Task<List<StoredGroup>> GroupsAsync(Subject subject, Clause among, CancellationToken cancel)
    {
        if (_search.Where.IsFalse) return [];

        // A default would hide which documents lack the member.
        var defaults = _search.Defaults.Where(one => one.Key == _search.Sum).ToDictionary(StringComparer.Ordinal);
        var request = QuerySyntax.RequestOf(_search with { Scope = Clause.AllOf(_search.Scope, among), Order = [], Defaults = defaults });
        request["group"] = QuerySyntax.TextOf(new SortPart(subject, Descends: false));
        var answer = await SendAsync(request, after: null, cancel);
        var amount = _search.Sum is null ? "count" : "sum";
        return
        [
            .. from one in answer.Json.GetProperty("groups").EnumerateArray()
               select new StoredGroup(one.TryGetProperty("value", out var value) ? value : default, one.GetProperty(amount).GetRawText()),
        ];
    }

    /// <summary>The sum of the query, or its count if it has none. A node answers a long one in parts.</summary>
    public async Task<TNumber> TotalAsync<TNumber>(CancellationToken cancel)
        where TNumber : INumber<TNumber>
    {
        var total = TNumber.Zero;
        if (_search.Where.IsFalse) return total;

        var request = QuerySyntax.RequestOf(_search);
        if (_search.Sum is null) request["count"] = true;

        string? next = null;
        do
        {
            var answer = await SendAsync(request, next, cancel);
            var part = answer.Json.GetProperty(_search.Sum is null ? "count" : "sum").GetRawText();
            total = checked(total + TNumber.Parse(part, NumberStyles.Float, CultureInfo.InvariantCulture));
            next = answer.Next;
        }
        while (next is not null);
        return total;
    }

    /// <summary>Scans once for many keys, and then asks for the documents with some of these keys that still match.</summary>
    private async IAsyncEnumerable<QueryPage<JsonElement>> RestOfScanAsync(string after, [EnumeratorCancellation] CancellationToken cancel)
    {
        for (var next = after; next is not null;)
        {
            var request = QuerySyntax.RequestOf(_search);
            var room = RequestBytesMax - request.ToJsonString().Length;
            request["values"] = false;
            request["limit"] = ScannedKeysMax;
            var listed = await SendAsync(request, next, cancel);
            next = listed.Next;
            foreach (var keys in InParts(listed.Results.Select(result => Scalars.Of(QueryAnswer.KeyOf(result))), room))
            {
                await foreach (var page in PagesWithAsync(keys, cancel)) yield return page;
            }
        }
    }

    /// <summary>Each part has a key, and fits into a request together with the query. A condition can list 1,000 values.</summary>
    private IEnumerable<List<JsonElement>> InParts(IEnumerable<JsonElement> keys, int bytesMax)
    {
        var countMax = ConditionParser.ValuesMax - _search.Scope.Tests().OfType<Clause.In>().Sum(list => list.Values.Length);
        List<JsonElement> part = [];
        var bytes = 0;
        foreach (var key in keys)
        {
            var size = Scalars.TextOf(key).Length + 1;
            if (part.Count > 0 && (part.Count >= countMax || bytes + size > bytesMax))
            {
                yield return part;
                part = [];
                bytes = 0;
            }

            part.Add(key);
            bytes += size;
        }

        if (part.Count > 0) yield return part;
    }

    private async IAsyncEnumerable<QueryPage<JsonElement>> PagesWithAsync(
        List<JsonElement> keys, [EnumeratorCancellation] CancellationToken cancel)
    {
        var request = QuerySyntax.RequestOf(_search with { Scope = Clause.AllOf(_search.Scope, Clause.OneOf(Subject.Key, keys)) });
        request["limit"] = PageSizeMax;
        string? next = null;
        do
        {
            var answer = await SendAsync(request, next, cancel);
            var page = _check.Filter(answer.ToPage());
            next = page.Next;
            yield return page;
        }
        while (next is not null);
    }

    private async Task<QueryAnswer> SendAsync(JsonObject request, string? after, CancellationToken cancel)
    {
        if (!string.IsNullOrEmpty(after)) request["after"] = after;
        if (_options.Index is not null) request["index"] = _options.Index;
        if (_options.Budget is not null) request["budget"] = _options.Budget;
        if (_options.OnStats is not null) request["stats"] = true;
        try
        {
            var answer = await SearchAsync(request.ToJsonString(), cancel);
            if (answer.Stats is { } stats) _options.OnStats?.Invoke(stats);
            if (answer.IsPartial) ReportPartial();
            return answer;
        }
        catch (GossipClusterException refused) when (refused.Title == Problem.NoSuchIndex && _options.Index is null)
        {
            throw refused.Saying(refused.IsOverBudget
                ? IndexAdvice.ForScan(refused.MissingIndex, _bucket.BucketType, _class, _check.Used)
                : IndexAdvice.For(refused.MissingIndex, _bucket.BucketType, _class, _search, _check.Used));
        }
    }

    private async Task<QueryAnswer> SearchAsync(string request, CancellationToken cancel)
    {
        if (_client is not GossipClusterClient direct)
            return new QueryAnswer(await _client.SearchJsonAsync(_bucket.BucketType, _bucket.Bucket, request, _options, cancel));

        var document = await direct.SearchAsync(_bucket, request, _options, cancel);
        return new QueryAnswer(document.RootElement) { Memory = document };
    }

    private void ReportPartial()
    {
        _options.OnPartial?.Invoke();
        if (ShowsPartial || _options.OnPartial is not null) return;

        const string sentence = "The result may lack documents, because too few primaries have answered. "
            + "Try again later, or accept such results with QueryOptions.OnPartial.";
        throw new GossipClusterException(Failure.Unavailable, sentence) { Title = "query-incomplete", IsRead = true };
    }
}
