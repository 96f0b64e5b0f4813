using GossipCluster.Node.Tests.Http;
using System.Collections.Concurrent;
using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Telemetry;

/// <summary>The trace of one request through all nodes that took part in it.</summary>
[Collection(LocalClusterTests.Name)]
public sealed class TraceTests(LocalCluster cluster)
{
    [Fact]
    public async Task A_write_has_spans_for_the_request_the_coordinator_each_replica_and_the_commits()
    {
        using var trace = new Trace();

        Assert.StartsWith("HTTP/1.1 204", await cluster.RawAsync(trace.Request("POST", $"{cluster.PathOf("counters")}?w=all", "1")), StringComparison.Ordinal);

        await trace.ShowsAsync(
            """
            request
              write
                commit
                replicate
                  join
                    commit
                replicate
                  join
                    commit
            """);
        Assert.Equal(["n2", "n3"], trace.Tags("replicate", "gossipcluster.peer").Order(StringComparer.Ordinal));
        Assert.Equal(["durable", "durable"], trace.Tags("replicate", "gossipcluster.answer"));
        Assert.Equal(["n1", "n1"], trace.Tags("join", "gossipcluster.peer"));
        Assert.Equal(["Written"], trace.Tags("write", "gossipcluster.outcome"));
    }

    [Fact]
    public async Task A_read_shows_which_replicas_answered()
    {
        using var trace = new Trace();

        await cluster.RawAsync(trace.Request("GET", $"{cluster.PathOf("counters")}?r=all", string.Empty));

        await trace.ShowsAsync(
            """
            request
              read
            """);
        Assert.Equal(["answer of n1", "answer of n2", "answer of n3"], trace.Events("read").Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_request_that_is_not_sampled_has_no_spans()
    {
        using var trace = new Trace();

        await cluster.PostAsync(cluster.PathOf("counters"), "1");

        Assert.Equal(string.Empty, trace.ToString());
    }

    /// <summary>Collects the spans of the trace that the client started, and of no other trace.</summary>
    private sealed class Trace : IDisposable
    {
        private readonly ActivityTraceId _id = ActivityTraceId.CreateRandom();
        private readonly ActivitySpanId _client = ActivitySpanId.CreateRandom();
        private readonly ConcurrentBag<Activity> _spans = [];
        private readonly ActivityListener _listener;

        public Trace()
        {
            _listener = new ActivityListener
            {
                ShouldListenTo = source => source.Name is "GossipCluster" or "Microsoft.AspNetCore",
                Sample = (ref ActivityCreationOptions<ActivityContext> options) => options.Parent.TraceId == _id ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
                ActivityStopped = span =>
                {
                    if (span.TraceId == _id) _spans.Add(span);
                },
            };
            ActivitySource.AddActivityListener(_listener);
        }

        public string Request(string method, string target, string body) =>
            $"{method} {target} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\ntraceparent: 00-{_id}-{_client}-01\r\nContent-Type: application/json\r\nContent-Length: {body.Length}\r\n\r\n{body}";

        /// <summary>Waits for this tree, because a span ends shortly after the work that it describes.</summary>
        public Task ShowsAsync(string tree) => Eventually.EqualAsync(
            tree.ReplaceLineEndings("\n"), _ => Task.FromResult(ToString()), TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);

        public IEnumerable<string?> Tags(string span, string tag) => _spans.Where(one => one.OperationName == span).Select(one => one.GetTagItem(tag)?.ToString());

        public IEnumerable<string> Events(string span) => _spans.Where(one => one.OperationName == span).SelectMany(one => one.Events).Select(one => one.Name);

        /// <summary>The names of the spans as a tree, each one below its parent.</summary>
        public override string ToString() => string.Join('\n', Below(_client, string.Empty));

        public void Dispose() => _listener.Dispose();

        private IEnumerable<string> Below(ActivitySpanId parent, string indent) => _spans
            .Where(span => span.ParentSpanId == parent)
            .OrderBy(span => span.OperationName, StringComparer.Ordinal)
            .SelectMany(span => Below(span.SpanId, indent + "  ").Prepend(indent + (span.Kind == ActivityKind.Server && span.Source.Name != "GossipCluster" ? "request" : span.OperationName)));
    }
}
