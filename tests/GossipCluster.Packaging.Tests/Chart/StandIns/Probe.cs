using System.Diagnostics;
using k8s.Models;

namespace GossipCluster.Packaging.Tests.Chart.StandIns;

/// <summary>An HTTP probe of one run of a container, with its period and its threshold. An absent probe has passed.</summary>
internal sealed class Probe(V1Probe? probe, V1Container container, string address)
{
    // Like a kubelet, it accepts any certificate, and opens a connection for each request.
    private static readonly HttpClient Http = new(new SocketsHttpHandler
    {
        UseProxy = false,
        PooledConnectionLifetime = TimeSpan.Zero,
        SslOptions = { RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null },
    });

    private readonly Stopwatch _age = Stopwatch.StartNew();
    private TimeSpan _due = TimeSpan.FromSeconds(probe?.InitialDelaySeconds ?? 0);
    private int _failures;

    public bool HasPassed { get; private set; } = probe is null;

    public bool HasFailed => _failures >= probe?.FailureThreshold;

    public async Task RunIfDueAsync()
    {
        if (probe is null || _age.Elapsed < _due) return;

        _due = _age.Elapsed + TimeSpan.FromSeconds(probe.PeriodSeconds!.Value);
        var succeeds = await SucceedsAsync(probe.HttpGet, TimeSpan.FromSeconds(probe.TimeoutSeconds!.Value));
        _failures = succeeds ? 0 : _failures + 1;
        if (succeeds || HasFailed) HasPassed = succeeds;
    }

    private async Task<bool> SucceedsAsync(V1HTTPGetAction request, TimeSpan timeout)
    {
        var port = container.Ports.Single(port => port.Name == request.Port.Value).ContainerPort;
        using var limit = new CancellationTokenSource(timeout);
        try
        {
            using var answer = await Http.GetAsync(new Uri($"{request.Scheme}://{address}:{port}{request.Path}"), limit.Token);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception failed) when (failed is HttpRequestException or OperationCanceledException)
        {
            return false;
        }
    }
}
