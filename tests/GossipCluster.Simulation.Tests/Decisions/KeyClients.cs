namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>Clients of two keys, each with its own <see cref="Workload"/>.</summary>
internal sealed class KeyClients(Random random, Workload[]? workloads = null) : IDecidingClients
{
    private readonly Workload[] _workloads = workloads ?? [.. random.GetItems(Workload.All, 2).Distinct()];
    private readonly List<Call> _calls = [];

    public TimeSpan SkewMax => _workloads.Contains(Workload.Lease) ? Workload.SkewMax * .99 : TimeSpan.FromHours(1);

    public static IDecidingClients Of(Random random) => new KeyClients(random);

    public void Send(Simulation world, string value)
    {
        var workload = Pick(_workloads);
        var recent = _calls.Where(call => call.Key == workload.Key && call.IsAnswered).TakeLast(2);
        var earlier = Pick([.. recent.SelectMany(call => call.Seen.Append(call.Value)).DefaultIfEmpty("0")]);
        var call = workload.CallOf(world, random.Next(4) == 0 ? null : Pick(workload.Writes), value, earlier);
        if (Pick(world.Nodes) is { KnowsTypes: true } node) _calls.Add(call.SendTo(node));
    }

    public void CheckHistory(Simulation world)
    {
        foreach (var workload in _workloads) CheckHistory(world, workload);
    }

    private void CheckHistory(Simulation world, Workload workload)
    {
        var endsAt = world.Now + DecidingRun.RecoveryMax;
        do
        {
            Check.That(world.Now < endsAt, $"there are no faults, but a decision ends with {_calls[^1].Reply}");
            _calls.Add(workload.CallOf(world, write: null).SendTo(Pick(world.Nodes)));
            world.AdvanceUntil(() => _calls[^1].Reply is not null);
            world.Advance(TimeSpan.FromMilliseconds(20));
        }
        while (!_calls[^1].IsAnswered);

        var calls = _calls.FindAll(call => call.Key == workload.Key && !call.IsRefused);
        foreach (var violation in workload.Violations(world, calls))
            Check.That(false, $"{DecidingRun.Noticed} in the {workload.Key}: {violation}");
        world.Checks.Count(Workload.Kept, calls.Count(call => call is { Decides: true, IsAnswered: true }));
    }

    private T Pick<T>(IReadOnlyList<T> from) => from[random.Next(from.Count)];
}
