using System.Collections.Immutable;
using System.Diagnostics.Metrics;

namespace GossipCluster.Actors.Telemetry;

/// <summary>The objects that an instrument measures now. An actor that restarts replaces its object. Its instruments stay, because collectors forget those of a disposed meter.</summary>
/// <remarks>
/// Instruments belong to the process: measurements of two nodes in one process look the same if their tags are equal. In return, metrics
/// survive a restart of the ActorSystem. Counters start at 0, and no tag names a bucket or key.
/// </remarks>
internal sealed class Sources<T>
    where T : class
{
    private ImmutableArray<T> _all = [];

    public void Add(T source) => ImmutableInterlocked.Update(ref _all, static (all, added) => all.Add(added), source);

    public void Remove(T source) => ImmutableInterlocked.Update(ref _all, static (all, gone) => all.Remove(gone), source);

    /// <summary>One measurement per object.</summary>
    public IEnumerable<Measurement<TValue>> Each<TValue>(Func<T, Measurement<TValue>> measure)
        where TValue : struct => _all.Select(measure);

    /// <summary>Any number of measurements per object.</summary>
    public IEnumerable<Measurement<TValue>> Many<TValue>(Func<T, IEnumerable<Measurement<TValue>>> measure)
        where TValue : struct => _all.SelectMany(measure);
}
