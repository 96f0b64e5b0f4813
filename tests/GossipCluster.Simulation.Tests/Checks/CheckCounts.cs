using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace GossipCluster.Simulation.Tests.Checks;

/// <summary>Checks the promises of one run, and counts how often each was checked and excused.</summary>
internal sealed class CheckCounts
{
    private readonly Dictionary<Promise, (long Checked, long Excused)> _counts = new(ReferenceEqualityComparer.Instance);

    public (long Checked, long Excused) this[Promise promise] => _counts.GetValueOrDefault(promise);

    public void That(Promise promise, bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] LazyText otherwise)
    {
        CollectionsMarshal.GetValueRefOrAddDefault(_counts, promise, out _).Checked++;
        Check.That(holds, otherwise);
    }

    /// <summary>Counts an excuse if there is one. Returns <paramref name="isExcused"/>.</summary>
    /// <remarks>Call it before the check, so that every check that cannot fail counts as excused.</remarks>
    public bool Excuses(Promise promise, bool isExcused)
    {
        if (isExcused) CollectionsMarshal.GetValueRefOrAddDefault(_counts, promise, out _).Excused++;
        return isExcused;
    }
}
