using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>A client that repeats a request until it succeeds.</summary>
/// <param name="promise">What its success shows.</param>
/// <param name="begin">Sends a request. The result tells whether that has succeeded; null while it has no answer.</param>
internal sealed class Probe(Promise promise, Func<Func<bool?>> begin)
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    private Func<bool?>? _outcome;
    private TimeSpan _retryAt;
    private bool _hasSucceeded;

    /// <summary>Starts the clients at the same time. Each must succeed within the bound.</summary>
    public static void CheckAll(Simulation world, TimeSpan bound, params Probe[] probes)
    {
        world.Trace($"requests must succeed within {bound}");
        var endsAt = world.Now + bound;
        while (world.Now <= endsAt)
        {
            foreach (var probe in probes) probe.Continue(world.Now);
            if (probes.All(probe => probe._hasSucceeded)) break;
            world.Advance(Step);
        }

        foreach (var probe in probes) probe.Check(world, bound);
    }

    private void Continue(TimeSpan now)
    {
        if (_hasSucceeded || now < _retryAt) return;
        _outcome ??= begin();
        if (_outcome() is not { } hasSucceeded) return;

        _hasSucceeded = hasSucceeded;
        _outcome = null;
        _retryAt = now + RetryPause;
    }

    private void Check(Simulation world, TimeSpan bound) => world.Checks.That(promise, _hasSucceeded, $"no request succeeds in {bound}");
}
