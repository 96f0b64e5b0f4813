using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Telemetry;

/// <summary>A real Prometheus on loopback. It scrapes its targets every two seconds.</summary>
internal sealed class Prometheus : IAsyncDisposable
{
    public const string Job = "gossip-cluster";
    public const string Namespace = "shop";
    public const string Release = "gossip";

    private readonly PortRange _ports = PortRange.Take();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-prometheus");
    private readonly HttpClient _http = new();
    private readonly Process _process;

    public Prometheus(params IEnumerable<Uri> targets)
    {
        var settings = Path.Combine(_folder.FullName, "prometheus.yml");
        File.WriteAllText(settings, $"""
            scrape_configs:
              - job_name: {Job}
                scrape_interval: 2s
                static_configs:
                  - targets: {JsonSerializer.Serialize(targets.Select(target => target.Authority))}
                    labels:
                      namespace: {Namespace}
                      release: {Release}
            """);
        _http.BaseAddress = new Uri($"http://127.0.0.1:{_ports.First}/api/v1/");
        string[] arguments =
        [
            $"--config.file={settings}", $"--storage.tsdb.path={_folder.FullName}", $"--web.listen-address={_http.BaseAddress.Authority}",
            "--log.level=error",
        ];
        _process = Platform.Start(new ProcessStartInfo("prometheus", arguments) { UseShellExecute = false });
    }

    public static void Require()
    {
        LongTests.Require();
        Platform.Require("prometheus");
    }

    /// <summary>Waits until a query has series and all have a number, and returns their labels.</summary>
    public async Task<JsonObject[]> SeriesAsync(string query)
    {
        JsonArray series = [];
        await Eventually.TrueAsync(AskAsync, TimeSpan.FromMinutes(2), TestContext.Current.CancellationToken);
        return [.. series.Select(one => one!["metric"]!.AsObject())];

        async Task<string?> AskAsync(CancellationToken cancel)
        {
            using var answer = await _http.GetAsync($"query?query={Uri.EscapeDataString(query)}", cancel);
            var body = await answer.Content.ReadAsStringAsync(cancel);
            series = answer.IsSuccessStatusCode ? JsonNode.Parse(body)!["data"]!["result"]!.AsArray() : [];
            var hasNumbers = series.Count > 0 && series.All(one => (string?)one!["value"]![1] is not ("NaN" or "+Inf"));
            return hasNumbers ? null : $"{query}: {body}";
        }
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
        _http.Dispose();
        _ports.Dispose();
        _folder.Delete(recursive: true);
    }
}
