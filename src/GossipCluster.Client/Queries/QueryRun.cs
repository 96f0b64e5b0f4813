using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client.Queries;

/// <summary>The requests of one run of a <see cref="DocumentQuery{T}"/>.</summary>
internal sealed class QueryRun : IQueryRun
{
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

    public async Task<QueryPage<JsonElement>> FetchAsync(IndexQuery page, CancellationToken cancel)
    {
        if (_search.Where.IsFalse) return new QueryPage<JsonElement>([], Next: null);

        var request = QuerySyntax.RequestOf(_search);
        request["limit"] = page.PageSize;
        var answer = await SendAsync(request, page.After, cancel);
        return _check.Filter(answer.ToPage());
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

    private async Task<QueryAnswer> SendAsync(JsonObject request, string? after, CancellationToken cancel)
    {
        if (!string.IsNullOrEmpty(after)) request["after"] = after;
        if (_options.Index is not null) request["index"] = _options.Index;
        if (_options.OnStats is not null) request["stats"] = true;
        try
        {
            var json = await _client.SearchJsonAsync(_bucket.BucketType, _bucket.Bucket, request.ToJsonString(), _options, cancel);
            var answer = new QueryAnswer(json);
            if (answer.Stats is { } stats) _options.OnStats?.Invoke(stats);
            if (answer.IsPartial) ReportPartial();
            return answer;
        }
        catch (GossipClusterException refused) when (refused.Title == Problem.NoSuchIndex && _options.Index is null)
        {
            throw refused.Saying(IndexAdvice.For(refused.MissingIndex, _bucket.BucketType, _class, _search, _check.Used));
        }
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
