using System.Threading.Channels;
using GossipCluster.Client;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Sync;

/// <summary>Starts the rounds and long polls of one bucket, one at a time.</summary>
internal sealed class SyncLoop(GuardedCopy copy, SyncExchange exchange, OfflineOptions options, Action reportStatus) : IAsyncDisposable
{
    private static readonly TimeSpan PollIntervalMin = TimeSpan.FromSeconds(1);

    private readonly SyncPace _pace = new(options.LongPoll, options.RetryDelayMax);
    private readonly CancellationTokenSource _closing = new();
    private readonly Channel<TaskCompletionSource> _callers = Channel.CreateUnbounded<TaskCompletionSource>();

    // Has an item if the application has made a change or asked for a sync since the last round began.
    private readonly Channel<bool> _work = Channel.CreateBounded<bool>(1);
    private Task _running = Task.CompletedTask;

    public void Start() => _running = Task.Run(RunAsync, CancellationToken.None);

    /// <summary>Ends a long poll, but not the pause after a failure.</summary>
    public void NoteChange() => _work.Writer.TryWrite(true);

    /// <summary>Starts a round as soon as possible, and ends with it.</summary>
    public Task SyncAsync()
    {
        var caller = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        ObjectDisposedException.ThrowIf(!_callers.Writer.TryWrite(caller), typeof(OfflineBucket));
        NoteChange();
        return caller.Task;
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _callers.Writer.Complete();
        Answer(TakeCallers(), new ObjectDisposedException(nameof(OfflineBucket)));
        _closing.Dispose();
    }

    private static void Answer(List<TaskCompletionSource> callers, Exception? error)
    {
        foreach (var caller in callers)
        {
            if (error is null) caller.SetResult();
            else caller.SetException(error);

            // A caller that has stopped waiting must not cause an unobserved exception.
            _ = caller.Task.Exception;
        }
    }

    private async Task RunAsync()
    {
        if (!options.SyncsInBackground) await PauseAsync(Timeout.InfiniteTimeSpan);
        while (!_closing.IsCancellationRequested)
        {
            var error = await RunRoundAsync();
            var retryAfter = (error as GossipClusterException)?.RetryAfter;
            if (!options.SyncsInBackground) await PauseAsync(Timeout.InfiniteTimeSpan);
            else if (error is null) await RunUntilAsync(_work.Reader, PollAsync);
            else await PauseAsync(_pace.Failed(retryAfter, Random.Shared.NextDouble()));
        }
    }

    private async Task<Exception?> RunRoundAsync()
    {
        _work.Reader.TryRead(out _);
        var callers = TakeCallers();
        var round = new SyncRound(copy, exchange, options.Clock);
        Exception? error = null;
        try
        {
            if (callers.Count > 0) copy.Use(rules => rules.RestartComparison());
            await round.RunAsync(_closing.Token);
        }
        catch (Exception failed)
        {
            // The handlers of the application's HttpClient can throw anything, and the sync must outlive that.
            error = _closing.IsCancellationRequested ? new ObjectDisposedException(nameof(OfflineBucket)) : failed;
            copy.NoteConnection(copy.Status.IsOnline, error);
        }

        if (error is null || round.HasProgressed) _pace.Succeeded();
        if (!_closing.IsCancellationRequested) reportStatus();
        Answer(callers, error);
        return error;
    }

    /// <summary>Receives changes as they happen. Returns when a round is needed.</summary>
    private async Task PollAsync(CancellationToken cancel)
    {
        var began = options.Clock.GetTimestamp();
        while (copy.Use(rules => rules.IsSettled))
        {
            var started = options.Clock.GetTimestamp();
            try
            {
                var request = copy.Use(rules => rules.NextRequest(_pace.WaitSeconds, uploads: false));
                if (request.WaitSeconds == 0) return;
                var hasAdvanced = await exchange.RunAsync(request, cancel);
                if (options.Clock.GetElapsedTime(began) >= options.LongPoll && copy.Use(rules => rules.Stored.Reports.Count > 0)) return;
                if (hasAdvanced) continue;
                if (copy.Use(rules => rules.IsComparing)) return;
                _pace.PollEnded();
            }
            catch (Exception failed) when (!cancel.IsCancellationRequested)
            {
                var answer = failed as GossipClusterException;
                if (answer?.Title is null) _pace.PollWasCut();
                await Task.Delay(_pace.Failed(answer?.RetryAfter, Random.Shared.NextDouble()), options.Clock, cancel);
                return;
            }

            // A server that does not hold requests must not be asked without a pause.
            if (options.Clock.GetElapsedTime(started) < PollIntervalMin / 2) await Task.Delay(PollIntervalMin, options.Clock, cancel);
        }
    }

    private Task PauseAsync(TimeSpan time) => RunUntilAsync(_callers.Reader, cancel => Task.Delay(time, options.Clock, cancel));

    /// <summary>Runs an activity until it ends, a channel has an item, or the loop closes.</summary>
    private async Task RunUntilAsync<T>(ChannelReader<T> interruptions, Func<CancellationToken, Task> activity)
    {
        if (interruptions.TryPeek(out _)) return;

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token);
        Task[] both = [interruptions.WaitToReadAsync(ending.Token).AsTask(), activity(ending.Token)];
        await Task.WhenAny(both);
        await ending.CancelAsync();
        await Task.WhenAll(both).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private List<TaskCompletionSource> TakeCallers()
    {
        List<TaskCompletionSource> callers = [];
        while (_callers.Reader.TryRead(out var caller)) callers.Add(caller);
        return callers;
    }
}
