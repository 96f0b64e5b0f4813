using System.Collections.Concurrent;
using System.Net;
using GossipCluster.MultiNode.TestKit;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GossipCluster.Packaging.Tests.Chart.StandIns;

/// <summary>Stands in for the kubelets of all machines. It runs each scheduled pod in a network namespace of its own.</summary>
internal sealed class Kubelet(ControlPlane plane, ClusterDns dns, ContainerRuntime runtime, IEnumerable<NetworkHost> hosts)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    // In a queue, so that a pod returns with another address, which another pod may have had.
    private readonly ConcurrentQueue<NetworkHost> _freeHosts = new(hosts);
    private readonly ConcurrentQueue<PodWorker> _workers = new();
    private readonly Dictionary<string, (PodWorker Worker, Task Run)> _byUid = new(StringComparer.Ordinal);

    /// <summary>All pods that have ever run, the oldest first.</summary>
    public IEnumerable<PodWorker> Workers => _workers;

    /// <summary>The latest pod whose name begins with this text.</summary>
    public PodWorker this[string name] => _workers.Last(worker => worker.Pod.Name().StartsWith(name, StringComparison.Ordinal));

    /// <summary>Runs until it is cancelled or a pod fails. Then no container runs any more.</summary>
    public async Task RunAsync(CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        try
        {
            while (true)
            {
                await dns.RefreshAsync(cancel);
                var pods = await plane.Core.ListNamespacedPodAsync(ControlPlane.Namespace, cancellationToken: cancel);
                foreach (var pod in pods.Items.Where(pod => pod.Spec.NodeName is not null)) await SyncAsync(pod, stop.Token);
                await Task.Delay(Interval, cancel);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(_byUid.Values.Select(pod => pod.Run)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task SyncAsync(V1Pod pod, CancellationToken cancel)
    {
        if (!_byUid.ContainsKey(pod.Uid())) Start(pod, cancel);

        var (worker, run) = _byUid[pod.Uid()];
        worker.IsDeleted = pod.DeletionTimestamp() is not null;
        if (!run.IsCompleted) return;

        await run;
        if (worker.IsDeleted) await RemoveAsync(pod, cancel);
    }

    private void Start(V1Pod pod, CancellationToken cancel)
    {
        Assert.True(_freeHosts.TryDequeue(out var host), $"No address is left for {pod.Name()}.");
        var worker = new PodWorker(pod, host, plane, runtime);
        _workers.Enqueue(worker);
        _byUid[pod.Uid()] = (worker, RunPodAsync(worker, cancel));
    }

    private async Task RunPodAsync(PodWorker worker, CancellationToken cancel)
    {
        await worker.RunAsync(cancel);
        _freeHosts.Enqueue(worker.Host);
    }

    private async Task RemoveAsync(V1Pod pod, CancellationToken cancel)
    {
        var options = new V1DeleteOptions { GracePeriodSeconds = 0, Preconditions = new() { Uid = pod.Uid() } };
        try
        {
            await plane.Core.DeleteNamespacedPodAsync(pod.Name(), pod.Namespace(), options, cancellationToken: cancel);
        }
        catch (HttpOperationException failed) when (failed.Response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            // The API server removes a finished pod by itself.
        }
    }
}
