using System.Collections.Concurrent;
using GossipCluster.MultiNode.TestKit;
using k8s;
using k8s.Models;

namespace GossipCluster.Packaging.Tests.Chart.StandIns;

/// <summary>The life of one pod: init containers, probes, preStop and SIGTERM.</summary>
/// <remarks>Where a kubelet would restart or kill a container of a node, this class fails the test.</remarks>
internal sealed class PodWorker(V1Pod pod, NetworkHost host, ControlPlane plane, ContainerRuntime runtime)
{
    private readonly V1Container _container = pod.Spec.Containers.Single();
    private readonly ConcurrentQueue<string?> _log = new();
    private (string Phase, bool IsRunning, bool IsReady) _reported;

    public V1Pod Pod => pod;

    public NetworkHost Host => host;

    public IEnumerable<string?> Log => _log;

    public bool IsDeleted { get; set; }

    /// <summary>Kills the process, and keeps it from starting again while it is true.</summary>
    public bool IsBroken { get; set; }

    public async Task RunAsync(CancellationToken cancel)
    {
        await ReportAsync("Pending");
        foreach (var init in pod.Spec.InitContainers ?? [])
        {
            await using var process = await runtime.StartAsync(pod, init, host, _log);
            Assert.True(await process.WaitAsync(cancel) == 0, $"The container {init.Name} of {pod.Name()} failed.");
        }

        if (pod.Spec.RestartPolicy == "Never")
        {
            await RunJobAsync(cancel);
            return;
        }

        while (!IsDeleted)
        {
            if (!IsBroken) await RunNodeAsync(cancel);
            await ReportAsync("Running");
            await Task.Delay(Kubelet.Interval, cancel);
        }
    }

    /// <summary><c>kubectl exec</c>.</summary>
    public async Task<(int Code, string Output)> ExecAsync(string line, CancellationToken cancel)
    {
        ConcurrentQueue<string?> output = new();
        await using var process = await runtime.StartAsync(pod, _container, host, output, line.Split(' '));
        var code = await process.WaitAsync(cancel);
        return (code, string.Join('\n', output).Trim());
    }

    private async Task RunJobAsync(CancellationToken cancel)
    {
        await using var process = await runtime.StartAsync(pod, _container, host, _log);
        await ReportAsync("Running", isRunning: true);
        while (!process.HasExited && !IsDeleted) await Task.Delay(Kubelet.Interval, cancel);
        if (!process.HasExited) process.Terminate();

        var code = await process.WaitAsync(cancel);
        await ReportAsync(code == 0 ? "Succeeded" : "Failed");
    }

    private async Task RunNodeAsync(CancellationToken cancel)
    {
        await using var process = await runtime.StartAsync(pod, _container, host, _log);
        var startup = new Probe(_container.StartupProbe, _container, host.Address);
        var readiness = new Probe(_container.ReadinessProbe, _container, host.Address);
        var liveness = new Probe(_container.LivenessProbe, _container, host.Address);
        while (!IsDeleted && !IsBroken)
        {
            Probe[] probes = startup.HasPassed ? [readiness, liveness] : [startup];
            foreach (var probe in probes) await probe.RunIfDueAsync();
            Assert.False(process.HasExited, $"{pod.Name()} has ended by itself.");
            Assert.False(startup.HasFailed || liveness.HasFailed, $"A probe of {pod.Name()} demands a restart.");
            await ReportAsync("Running", isRunning: true, readiness.HasPassed);
            await Task.Delay(Kubelet.Interval, cancel);
        }

        if (!IsBroken) await StopAsync(process, cancel);
    }

    private async Task StopAsync(LoggedProcess process, CancellationToken cancel)
    {
        var delay = TimeSpan.FromSeconds(_container.Lifecycle.PreStop.Sleep.Seconds);
        var grace = TimeSpan.FromSeconds(pod.Spec.TerminationGracePeriodSeconds!.Value);
        await Task.Delay(delay, cancel);
        process.Terminate();
        var code = await process.WaitAsync(cancel).WaitAsync(grace - delay, cancel);
        Assert.True(code == 0, $"{pod.Name()} has stopped with exit code {code}.");
    }

    private async Task ReportAsync(string phase, bool isRunning = false, bool isReady = false)
    {
        if (_reported == (phase, isRunning, isReady)) return;

        _reported = (phase, isRunning, isReady);
        var state = isRunning ? new V1ContainerState { Running = new() } : new V1ContainerState { Waiting = new() };
        var status = new V1PodStatus
        {
            Phase = phase,
            PodIP = host.Address,
            Conditions = [new() { Type = "Ready", Status = isReady ? "True" : "False", LastTransitionTime = DateTime.UtcNow }],
            ContainerStatuses = [new() { Name = _container.Name, Ready = isReady, State = state }],
        };
        var patch = new V1Patch(new V1Pod { Status = status }, V1Patch.PatchType.MergePatch);
        await plane.Core.PatchNamespacedPodStatusAsync(patch, pod.Name(), pod.Namespace());
    }
}
