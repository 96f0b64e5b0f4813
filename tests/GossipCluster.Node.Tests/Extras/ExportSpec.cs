using System.Collections.Concurrent;
using System.Text;
using GossipCluster.MultiNode.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace GossipCluster.Node.Tests.Extras;

/// <summary>A node that gets the address of a collector from the standard OpenTelemetry variables.</summary>
public sealed class ExportSpec
{
    [Fact]
    public async Task Metrics_traces_and_logs_go_to_the_collector_that_the_environment_names()
    {
        LongTests.Require();
        var cancel = TestContext.Current.CancellationToken;
        var got = new ConcurrentDictionary<string, string>(StringComparer.Ordinal);
        await using var collector = await CollectorAsync(got, cancel);
        var plan = new ClusterPlan
        {
            Environment = new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["OTEL_EXPORTER_OTLP_ENDPOINT"] = collector.Urls.Single(),
                ["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf",
                ["OTEL_METRIC_EXPORT_INTERVAL"] = "500",
                ["OTEL_BSP_SCHEDULE_DELAY"] = "500",
                ["OTEL_BLRP_SCHEDULE_DELAY"] = "500",
            },
        };
        await using var cluster = ProcessCluster.Start(1, plan);
        await cluster.WaitRingCompleteAsync(TimeSpan.FromSeconds(60), cancel);
        using var client = new HttpClient { BaseAddress = cluster[0].Url };

        using var body = new StringContent("1", Encoding.UTF8, "application/json");
        Assert.True((await client.PostAsync("/types/counters/buckets/b/datatypes/k", body, cancel)).IsSuccessStatusCode);

        (string Path, string Part)[] wanted = [("/v1/metrics", "gossipcluster.store.write.duration"), ("/v1/traces", "gossipcluster.log.position"), ("/v1/logs", "The ring has")];
        await Eventually.TrueAsync(
            _ => Task.FromResult(wanted.Where(want => !got.GetValueOrDefault(want.Path, string.Empty).Contains(want.Part, StringComparison.Ordinal)).Select(want => $"{want.Path} has no '{want.Part}'").FirstOrDefault()),
            TimeSpan.FromSeconds(30),
            cancel);
        Assert.All(got.Values, sent => Assert.Contains("service.instance.id", sent, StringComparison.Ordinal));
    }

    private static async Task<WebApplication> CollectorAsync(ConcurrentDictionary<string, string> got, CancellationToken cancel)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        app.Run(async http =>
        {
            // Protobuf stores strings as plain UTF-8, so the tests can search for them.
            using var reader = new StreamReader(http.Request.Body, Encoding.Latin1);
            var sent = await reader.ReadToEndAsync(http.RequestAborted);
            got.AddOrUpdate(http.Request.Path, sent, (_, before) => before + sent);
        });
        await app.StartAsync(cancel);
        return app;
    }
}
