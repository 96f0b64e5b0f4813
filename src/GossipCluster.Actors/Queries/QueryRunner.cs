using System.Diagnostics;
using GossipCluster.Actors.Loop;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Shards;

namespace GossipCluster.Actors.Queries;

/// <summary>Carries out the steps of a <see cref="QueryCoordination"/>. It is no part of a shard, because a query needs them all.</summary>
/// <param name="scanAll">Passes a scan to all shards. Returns null if one has stopped.</param>
/// <param name="search">Passes a search to its shard. Returns null if that has stopped.</param>
/// <param name="decide">Asks an atomic bucket.</param>
internal sealed class QueryRunner(
    Func<QueryStep.Scan, Task<ScanResult[]?>> scanAll, Func<SearchOrder, TimeSpan, Task<Findings?>> search,
    Func<DecidedRead, Task<ReadReply>> decide)
{
    public async Task<QueryReply> RunAsync(Query query, Func<ReadCommand, ValueTask<ReadReply>> read, CancellationToken cancel)
    {
        var startedAt = Stopwatch.GetTimestamp();
        var coordination = new QueryCoordination(query, IndexRules.Default);
        QueryReply? reply = null;
        try
        {
            while (reply is null)
            {
                cancel.ThrowIfCancellationRequested();
                var step = coordination.Next(Stopwatch.GetElapsedTime(startedAt));
                reply = await RunAsync(query, coordination.Strategy, step, read);
            }
        }
        finally
        {
            // A query can end on the loop, after its survey or a total. The code of the caller must not run on an event loop.
            if (EventLoop.Current is not null) await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }

        QueryMetrics.Ended(reply, coordination.Cost.Reads, Stopwatch.GetElapsedTime(startedAt));
        if (query.Plan is { IsScan: true }) QueryMetrics.Scanned(query.IsLargeScan(reply), isRefused: reply is QueryReply.OverBudget);
        return reply;
    }

    /// <summary>Returns null if the query goes on.</summary>
    private async ValueTask<QueryReply?> RunAsync(
        Query query, QueryStrategy strategy, QueryStep step, Func<ReadCommand, ValueTask<ReadReply>> read)
    {
        switch (step)
        {
            case QueryStep.Scan scan:
                if (await scanAll(scan) is not { } results) return QueryFailures.Unavailable;
                strategy.Scanned(results);
                return null;
            case QueryStep.Read reads:
                strategy.Read(await Task.WhenAll(reads.Commands.Select(command => read(command).AsTask())));
                return null;
            case QueryStep.Search searches:
                strategy.Searched(await SearchAsync(searches, staysOnLoop: query.Plan is { IsTotal: true, IsScan: false }));
                return null;
            case QueryStep.Decide decision:
                strategy.Decided(await decide(decision.Command));
                return null;
            case QueryStep.Pause pause:
                await Task.Delay(pause.Time);
                return null;
            case QueryStep.Answer answer:
                return answer.Reply;
            default:
                throw new UnreachableException($"No shell for the step {step.GetType().Name}.");
        }
    }

    /// <summary>A total has a search for each partition, and only adds up their results. That is less work than waking a thread.</summary>
    private async Task<Findings[]> SearchAsync(QueryStep.Search step, bool staysOnLoop)
    {
        Task<Findings?>[] asked = [.. step.Orders.Select(order => search(order, step.Timeout))];
        var found = new Findings[asked.Length];
        for (var place = 0; place < asked.Length; place++)
        {
            var findings = await new OnLoop<Findings?>(new ValueTask<Findings?>(asked[place]), staysOnLoop);
            found[place] = findings ?? Findings.NotReady;
        }

        return found;
    }
}
