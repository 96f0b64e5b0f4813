using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Net;

namespace GossipCluster.Client;

/// <summary>Traces and measures one request with all its attempts, by OpenTelemetry's conventions for database clients. Buckets and keys are not recorded.</summary>
internal sealed class ClientCall : IDisposable
{
    private static readonly ActivitySource Source = new(GossipClusterClient.TelemetryName);
    private static readonly Histogram<double> Duration = new Meter(GossipClusterClient.TelemetryName).CreateHistogram(
        "db.client.operation.duration", "s", "Duration of requests, including retries.", advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [.001, .005, .01, .05, .1, .5, 1, 5, 10] });

    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private readonly Activity? _activity;
    private TagList _tags;
    private string? _error = "no-answer";

    public ClientCall(HttpMethod method, string path, bool waits = false)
    {
        if (!Source.HasListeners() && !Duration.Enabled) return;
        var segments = path.Split(['/', '?'], 4);
        var type = segments is [_, "types", var name, ..] ? name : null;
        var operation = segments is [_, "batch", ..] ? "batch" : method == HttpMethod.Get ? "read" : method == HttpMethod.Delete ? "delete" : "write";
        if (waits) operation = "wait";
        _tags = new TagList { { "db.system.name", "gossipcluster" }, { "db.operation.name", operation }, { "db.namespace", type } };
        _activity = Source.StartActivity($"{operation} {type}".TrimEnd(), ActivityKind.Client, default(ActivityContext), _tags);
    }

    /// <summary>A missing key and a limit that is reached are results, not errors.</summary>
    public HttpResponseMessage Answered(HttpResponseMessage response)
    {
        var isResult = response.IsSuccessStatusCode || response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict or HttpStatusCode.PreconditionFailed;
        _error = isResult ? null : ((int)response.StatusCode).ToString(CultureInfo.InvariantCulture);
        return response;
    }

    /// <summary>No attempt has a result.</summary>
    public GossipClusterException Failed(GossipClusterException error)
    {
        if (error.Status is { } status) _error = ((int)status).ToString(CultureInfo.InvariantCulture);
        return error;
    }

    public void Dispose()
    {
        if (_error is not null)
        {
            _tags.Add("error.type", _error);
            _activity?.SetStatus(ActivityStatusCode.Error).SetTag("error.type", _error);
        }

        Duration.Record(Stopwatch.GetElapsedTime(_startedAt).TotalSeconds, _tags);
        _activity?.Dispose();
    }
}
