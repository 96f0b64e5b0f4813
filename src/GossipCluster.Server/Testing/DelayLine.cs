using System.Threading.Channels;

namespace GossipCluster.Node.Testing;

/// <summary>Delivers items in their order, each after the same delay. The delays overlap, as on a long cable.</summary>
internal sealed class DelayLine<T>
{
    private const int ItemsMax = 1024;

    private readonly Channel<(T Item, long AddedAt)> _items = Channel.CreateBounded<(T, long)>(ItemsMax);
    private readonly TimeProvider _clock;
    private readonly Task _delivering;

    public DelayLine(TimeSpan delay, TimeProvider clock, Action<T> deliver)
    {
        _clock = clock;
        _delivering = DeliverAsync(delay, deliver);
    }

    /// <summary>Waits only while the line is full.</summary>
    public ValueTask AddAsync(T item) => _items.Writer.WriteAsync((item, _clock.GetTimestamp()));

    /// <summary>Waits until all items are delivered.</summary>
    public Task CompleteAsync()
    {
        _items.Writer.Complete();
        return _delivering;
    }

    private async Task DeliverAsync(TimeSpan delay, Action<T> deliver)
    {
        await foreach (var (item, addedAt) in _items.Reader.ReadAllAsync())
        {
            if (delay - _clock.GetElapsedTime(addedAt) is { Ticks: > 0 } left) await Task.Delay(left, _clock);
            deliver(item);
        }
    }
}
