using System.Threading.Channels;
using GossipCluster.Client;

namespace GossipCluster.Extensions.Subscriptions;

/// <summary>Runs a subscription during one lease. It can be killed at any point (docs/design.md#change-feeds).</summary>
/// <remarks>
/// <code>
///   feed -> backlog -> read, and open the records -> handlers -> close the records
/// </code>
/// <para>
/// A document is read with the context of its event, because a plain read can be older, and no further event would come. A missing document
/// is confirmed by a deciding read, because the feed's copy can be behind, ahead, or an empty fallback. While that read and the feed
/// disagree, the worker reads again later. A change costs a read and a share of two decisions.
/// </para>
/// </remarks>
internal sealed class Worker<T>(
    DocumentSource<T> source, Records records, Backlog backlog, SubscriptionStatus status, SubscriptionOptions options)
    where T : class
{
    private const int BadContextAttemptsMax = 6;

    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan GatherTime = TimeSpan.FromMilliseconds(100);

    private readonly Channel<Reading> _opened = Channel.CreateBounded<Reading>(options.ConcurrencyMax);
    private readonly Channel<(Notice Notice, Tag Tag)> _handled = Channel.CreateBounded<(Notice, Tag)>(2 * Backlog.BatchCountMax);

    /// <summary>Runs until it is stopped or cancelled, or a step fails. After a stop, running calls get time to finish.</summary>
    public async Task RunAsync(
        long fence, Func<ChangedDocument<T>, CancellationToken, Task> handle, CancellationToken stop, CancellationToken cancel)
    {
        using var calling = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        using var working = CancellationTokenSource.CreateLinkedTokenSource(cancel, stop);
        using var closing = new CancellationTokenSource();
        var closer = CloseAsync(closing.Token);

        // One batch is read and opened while the handlers take another.
        Task[] steps =
        [
            .. Enumerable.Range(0, options.ConcurrencyMax).Select(_ => HandleAsync(fence, handle, working.Token, calling.Token)),
            OpenAsync(working.Token), OpenAsync(working.Token), TickAsync(working.Token), WatchAsync(working.Token),
        ];
        var ended = await Task.WhenAny([closer, .. steps]);
        await working.CancelAsync();

        // A call that is cancelled after it has sent its mail would be repeated by the next worker.
        if (stop.IsCancellationRequested)
            await Task.WhenAll(steps).WaitAsync(options.StopTimeout, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await calling.CancelAsync();

        // A call that ignores its token must not keep the lease for ever.
        await Task.WhenAll(steps).WaitAsync(options.LeaseDuration, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // Otherwise each deployment would repeat the calls that had just finished.
        _handled.Writer.Complete();
        closing.CancelAfter(CloseTimeout);
        await closer.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended;
    }

    private async Task WatchAsync(CancellationToken cancel)
    {
        var watch = new WatchOptions
        {
            RetryAfter = options.RetryDelay,
            OutlastsStop = true,
            OnUnavailable = () => status.Interrupted(new GossipClusterException(Failure.Unavailable, "No node sends the change feed.")),
        };
        await foreach (var received in options.Rules.EventsOf(() => source.WatchAsync(watch, cancel)))
        {
            switch (received)
            {
                case WatchEvent.Changed changed:
                    backlog.Add(source.NoticeOf(changed));
                    break;
                case WatchEvent.Deleted deleted:
                    backlog.Add(source.NoticeOf(deleted));
                    break;
                case WatchEvent.Reset:
                    backlog.BeginSnapshot();
                    break;
                case WatchEvent.Position:
                    backlog.EndSnapshot(options.Rules);
                    status.Connected();
                    break;
            }
        }
    }

    private async Task TickAsync(CancellationToken cancel)
    {
        using var timer = new PeriodicTimer(options.RetryDelay);
        while (await timer.WaitForNextTickAsync(cancel)) backlog.Tick();
    }

    private async Task OpenAsync(CancellationToken cancel)
    {
        while (await backlog.WaitAsync(cancel))
        {
            var readings = await source.ReadAsync(backlog.Take(), cancel);
            if (readings.Find(reading => reading.Error is not null) is { } unread) status.ReadFailed(unread.Notice.Id, unread.Error!);

            List<Reading> changed = [];
            foreach (var reading in readings)
            {
                if (reading.Error is not null || reading.IsInDoubt) ReadLater(reading);
                else if (reading.Tag == records.Tags.GetValueOrDefault(reading.Notice.Id)) backlog.Finish(reading.Notice);
                else changed.Add(reading);
            }

            await records.SetAsync(changed.Select(OpenRecordOf), cancel);
            foreach (var reading in changed) await _opened.Writer.WriteAsync(reading, cancel);
        }
    }

    private (DocumentId Id, Tag Tag) OpenRecordOf(Reading reading) =>
        (reading.Notice.Id, options.Rules.RecordDuringCall(records.Tags.GetValueOrDefault(reading.Notice.Id), reading.Tag));

    private void ReadLater(Reading reading)
    {
        // The next worker gets new contexts with its snapshot.
        if (reading.HasBadContext && backlog.CountBadContext(reading.Notice) >= BadContextAttemptsMax) throw reading.Error!;

        backlog.Postpone(reading.Notice, hasFailed: false);
    }

    private async Task HandleAsync(
        long fence, Func<ChangedDocument<T>, CancellationToken, Task> handle, CancellationToken stop, CancellationToken cancel)
    {
        while (true)
        {
            var reading = await _opened.Reader.ReadAsync(stop);
            try
            {
                var changed = source.Parse(reading, fence);
                await handle(changed, cancel);
                var handled = (reading.Notice, changed.IsDeletedByHandler ? Tag.Absent : await options.Rules.RecordAfterCallAsync(reading));

                // The first attempt also succeeds while the worker stops.
                if (!_handled.Writer.TryWrite(handled)) await _handled.Writer.WriteAsync(handled, cancel);
                status.Handled();
            }
            catch (Exception failed) when (!cancel.IsCancellationRequested)
            {
                var attempts = backlog.Postpone(reading.Notice, hasFailed: true);
                status.HandlerFailed(reading.Notice.Id, attempts, failed);
            }
            catch (Exception)
            {
                status.HandlerCancelled(reading.Notice.Id);
                throw;
            }
        }
    }

    private async Task CloseAsync(CancellationToken cancel)
    {
        while (await _handled.Reader.WaitToReadAsync(cancel))
        {
            // While more calls are about to finish, one large write of records is much cheaper than many small ones.
            if (_opened.Reader.Count > 0 && _handled.Reader.Count < Backlog.BatchCountMax / 4) await Task.Delay(GatherTime, cancel);

            List<(Notice Notice, Tag Tag)> batch = [];
            while (batch.Count < Backlog.BatchCountMax && _handled.Reader.TryRead(out var handled)) batch.Add(handled);

            await records.SetAsync(batch.Select(handled => (handled.Notice.Id, handled.Tag)), cancel);
            foreach (var (notice, _) in batch) backlog.Finish(notice);
        }
    }
}
