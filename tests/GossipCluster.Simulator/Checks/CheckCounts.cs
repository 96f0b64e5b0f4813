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
        Count(promise, 1);
        Check.That(holds, otherwise);
    }

    /// <summary>Counts the writes that one comparison checks without an excuse.</summary>
    public void Count(Promise promise, int count) => CollectionsMarshal.GetValueRefOrAddDefault(_counts, promise, out _).Checked += count;

    /// <summary>Checks a promise that fails for each offender without an excuse. With an excuse, it does not count as checked.</summary>
    public void None<T>(Promise promise, IEnumerable<T> offenders, Func<T, bool> isExcused, Func<T, string> otherwise)
    {
        var hasExcuse = false;
        foreach (var offender in offenders)
        {
            if (isExcused(offender)) hasExcuse = true;
            else Check.That(false, otherwise(offender));
        }

        if (!Excuses(promise, hasExcuse)) Count(promise, 1);
    }

    /// <summary>Counts an excuse if there is one. Returns <paramref name="isExcused"/>.</summary>
    /// <remarks>Call it before the check, so that every check that cannot fail counts as excused.</remarks>
    public bool Excuses(Promise promise, bool isExcused)
    {
        if (isExcused) CollectionsMarshal.GetValueRefOrAddDefault(_counts, promise, out _).Excused++;
        return isExcused;
    }
}
