using System.Collections.Concurrent;
using System.Globalization;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>Collects what a watcher has received.</summary>
internal sealed class Feed : IAsyncDisposable
{
    private readonly CancellationTokenSource _ends;
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _reading;
    private int _resets;

    public Feed(GossipClusterClient client, DataKey key, WatchOptions options, CancellationToken cancel)
    {
        _ends = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        _reading = ReadAsync(client, key, options, _ends.Token);
    }

    public ConcurrentDictionary<string, string> Values { get; } = new(StringComparer.Ordinal);

    /// <summary>The counters that decreased, with both values.</summary>
    public ConcurrentQueue<string> Backwards { get; } = [];

    /// <summary>The position from which a later watch continues.</summary>
    public string? Position { get; private set; }

    public int Resets => Volatile.Read(ref _resets);

    public Task ReadyAsync(TimeSpan within) => _ready.Task.WaitAsync(within, _ends.Token);

    public Task UntilAsync(Func<IReadOnlyDictionary<string, string>, bool> isTrue, TimeSpan within) => Eventually.TrueAsync(
        _ => Task.FromResult(_reading.IsFaulted ? throw _reading.Exception! : isTrue(Values) ? null : string.Join(' ', Values.OrderBy(value => value.Key, StringComparer.Ordinal).Select(value => $"{value.Key}={value.Value}"))), within, _ends.Token);

    public async ValueTask DisposeAsync()
    {
        if (!_ends.IsCancellationRequested) await _ends.CancelAsync();
        await _reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ends.Dispose();
    }

    private async Task ReadAsync(GossipClusterClient client, DataKey key, WatchOptions options, CancellationToken cancel)
    {
        await foreach (var told in client.WatchAsync(key, options, cancel))
        {
            switch (told)
            {
                case WatchEvent.Changed changed:
                    var before = Values.GetValueOrDefault(changed.Key);
                    var now = changed.Value.GetRawText();
                    if (long.TryParse(before, CultureInfo.InvariantCulture, out var old) && long.Parse(now, CultureInfo.InvariantCulture) < old) Backwards.Enqueue($"{changed.Key}: {old}, then {now}");
                    Values[changed.Key] = now;
                    break;
                case WatchEvent.Deleted deleted:
                    Values[deleted.Key] = "gone";
                    break;
                case WatchEvent.Position position:
                    Position = position.Id;
                    _ready.TrySetResult();
                    break;
                case WatchEvent.Reset:
                    Interlocked.Increment(ref _resets);
                    Values.Clear();
                    break;
            }
        }
    }
}
