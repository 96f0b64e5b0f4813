using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace GossipCluster.Core.Slicing;

/// <summary>Divides long work into slices, so that its thread can do something else in between (docs/design.md#inside-a-node).</summary>
/// <remarks>
/// The work is an async method that returns <see cref="Sliced"/> and awaits <see cref="Visit"/> as it goes. When a slice is full, the method returns to its
/// caller, and continues at the next <see cref="RunSlice"/>. No other thread is involved. Work that fits into one slice never pauses.
/// <para>
/// Iterators could pause too, but would allocate for each write. These steps are not sliced: copying a key's bytes, finding that it has
/// expired, dropping its hints, and renaming the dots in the log.
/// </para>
/// </remarks>
public sealed class Slicer(int sliceBytes)
{
    /// <summary>The fixed cost of finding a key or an element, expressed in bytes of items.</summary>
    public const int LookupBytes = 64;

    /// <summary>Never pauses.</summary>
    public static readonly Slicer Unlimited = new(int.MaxValue);

    private const int SortedAtOnce = 1024;
    private const int ComparisonBytes = 4;

    private long _bytes;
    private Action? _rest;
    private Awaited? _awaited;

    /// <summary>The work after which it pauses.</summary>
    public int SliceBytes => sliceBytes;

    /// <summary>True if the work has more slices.</summary>
    internal bool IsPaused => _rest is not null;

    /// <summary>True if its owner handles other inputs between two slices, so that the work may call <see cref="WaitFor"/>.</summary>
    internal bool CanWait { get; init; }

    /// <summary>What the next slice waits for; null if it can run.</summary>
    internal Awaited? Awaited => _awaited is { HasEnded: false } ? _awaited : null;

    /// <summary>Discards paused work, and gives the next work a first slice of this size.</summary>
    internal Slicer Reset(long firstSliceBytes = 0)
    {
        (_bytes, _rest) = (Math.Min(0, sliceBytes - firstSliceBytes), null);
        _awaited = null;
        return this;
    }

    /// <summary>Counts visited bytes. Awaiting the result pauses the work if the slice is full.</summary>
    public Pause Visit(long bytes)
    {
        if (sliceBytes == int.MaxValue || (_bytes += bytes) < sliceBytes) return default;
        _bytes = 0;
        return new Pause(this);
    }

    /// <summary>Ends the slice when it is awaited.</summary>
    internal Pause EndSlice() => new(this);

    /// <summary>Pauses the work until something has ended, when it is awaited.</summary>
    internal Pause WaitFor(Awaited awaited)
    {
        if (awaited.HasEnded) return default;

        _awaited = awaited;
        return new Pause(this);
    }

    /// <summary>Runs the next slice of paused work, unless that still waits. Returns true if there are more.</summary>
    internal bool RunSlice()
    {
        if (Awaited is not null) return true;

        _awaited = null;
        (var rest, _rest) = (_rest, null);
        rest?.Invoke();
        return IsPaused;
    }

    /// <summary>Enumerates a sequence whose items each cost a lookup. Nulls are left out, so a filter that returns them is sliced too.</summary>
    public async Sliced<List<T>> ToList<T>(IEnumerable<T?> items)
    {
        List<T> list = [];
        foreach (var item in items)
        {
            if (item is not null) list.Add(item);
            await Visit(LookupBytes);
        }

        return list;
    }

    /// <summary>Sorts a list with a bottom-up merge sort. The order of equal items is not kept.</summary>
    public async Sliced Sort<T>(List<T> items, IComparer<T> order)
    {
        for (var from = 0; from < items.Count; from += SortedAtOnce)
        {
            var count = Math.Min(SortedAtOnce, items.Count - from);
            items.Sort(from, count, order);
            await Visit(count * ComparisonBytes * int.Log2(count));
        }

        T[]? left = null;
        for (var width = SortedAtOnce; width < items.Count; width *= 2)
        {
            for (var from = 0; from + width < items.Count; from += 2 * width)
            {
                CollectionsMarshal.AsSpan(items).Slice(from, width).CopyTo(left ??= new T[items.Count]);
                var (right, end) = (from + width, Math.Min(from + (2 * width), items.Count));
                for (var (next, to) = (0, from); next < width; to++)
                {
                    items[to] = right < end && order.Compare(items[right], left[next]) < 0 ? items[right++] : left[next++];
                    await Visit(ComparisonBytes);
                }
            }
        }
    }

    /// <summary>A point where work may pause. It must be awaited at once.</summary>
    public readonly struct Pause(Slicer? full) : INotifyCompletion
    {
        /// <summary>True if the slice has room, so that the work goes on at once.</summary>
        public bool IsCompleted => full is null;

        /// <summary>For <c>await</c>.</summary>
        public Pause GetAwaiter() => this;

        /// <inheritdoc/>
        public void OnCompleted(Action continuation) => full!._rest = continuation;

#pragma warning disable CA1822 // The compiler needs an instance method.
        /// <summary>Ends an <c>await</c>.</summary>
        public void GetResult()
#pragma warning restore CA1822
        {
        }
    }
}
