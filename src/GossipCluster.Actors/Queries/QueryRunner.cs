using System.Diagnostics;
using GossipCluster.Core.Data.Indexes;
using GossipCluster.Core.Shards.Queries;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Queries;

/// <summary>Carries out the steps of a <see cref="PageCoordination"/>. It is no part of a shard, because a query needs them all.</summary>
/// <param name="scanAll">Passes a scan to all shards. Returns null if one has stopped.</param>
internal sealed class QueryRunner(Func<QueryStep.Scan, Task<ScanResult[]?>> scanAll)
{
    public async Task<QueryReply> RunAsync(Query query, Func<ReadCommand, ValueTask<ReadReply>> read, CancellationToken cancel)
    {
        var startedAt = Stopwatch.GetTimestamp();
        var page = new PageCoordination(query, IndexRules.Default);
        QueryReply? reply = null;
        while (reply is null)
        {
            cancel.ThrowIfCancellationRequested();
            reply = await RunAsync(page, page.Next(Stopwatch.GetElapsedTime(startedAt)), read);
        }

        QueryMetrics.Ended(reply, page.ReadCount, Stopwatch.GetElapsedTime(startedAt));
        return reply;
    }

    /// <summary>Returns null if the query goes on.</summary>
    private async Task<QueryReply?> RunAsync(PageCoordination page, QueryStep step, Func<ReadCommand, ValueTask<ReadReply>> read)
    {
        switch (step)
        {
            case QueryStep.Scan scan:
                if (await scanAll(scan) is not { } results) return QueryFailures.Unavailable;
                page.Scanned(results);
                return null;
            case QueryStep.Read reads:
                page.Read(await Task.WhenAll(reads.Commands.Select(command => read(command).AsTask())));
                return null;
            case QueryStep.Answer answer:
                return answer.Reply;
            default:
                throw new UnreachableException($"No shell for the step {step.GetType().Name}.");
        }
    }
}
