using System.Text;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Devices.Requests;
using Microsoft.Extensions.Logging;

namespace GossipCluster.Extensions.Devices;

/// <summary>Gives the failed changes of devices to the application's handler.</summary>
/// <remarks>It runs after the node has answered. Otherwise each attempt during an outage would report the same changes again.</remarks>
internal sealed partial class FailureReports(
    Func<OfflineFailure, CancellationToken, Task> handler, DocumentType documents, TimeProvider clock, ILogger log)
{
    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(10);

    /// <summary>If the handler takes all reports of a request of version 2, the reply gets the member that confirms them.</summary>
    public async Task DeliverAsync(OfflineRequest sender, SyncRequest request, List<byte[]> reply)
    {
        var failures = request.Version == 1 ? FailuresIn(request, reply) : request.Failed ?? [];
        var areTaken = failures.Count == 0 || await TryHandleAsync(sender, request, failures);
        if (areTaken && request.Version > 1 && reply is [[(byte)'{', ..] first, ..]) reply[0] = [.. "{\"reports\":true,"u8, .. first[1..]];
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "OnFailedChange has not taken a failed change of the user {User} in {Bucket}.")]
    private static partial void SayFailed(ILogger log, Exception cause, string user, string bucket);

    private static List<SentFailure> FailuresIn(SyncRequest request, List<byte[]> reply)
    {
        List<SentFailure> failures = [];
        if (request.Changes is null or [] || ReplyOutcomes.In(reply) is not { } outcomes) return failures;

        foreach (var change in request.Changes)
        {
            if (outcomes.FailureOf(change) is not { } cause) continue;

            // Version 1 has no ids of changes, but that of a run is random.
            var id = new Hex(unchecked(change.Run.Value + (ulong)change.Number));
            failures.Add(new SentFailure(id, cause.Error, cause.Message, MadeAt: null, change.Operations));
        }

        return failures;
    }

    private OfflineFailure FailureOf(OfflineRequest sender, SyncRequest request, SentFailure sent) => new()
    {
        Request = sender,
        Device = request.Device,
        Id = sent.Id.ToString(),
        Error = sent.Error,
        Message = sent.Message,
        IsRepeated = sent.Repeated,
        IsParked = sent.Parked,
        MadeAt = sent.MadeAt,
        Operations = sent.Operations is { } operations ? Encoding.UTF8.GetString(operations.Bytes.Span) : null,
        Steps = StepsOf(sent.Operations),
        Work = WorkOf(sender, request, sent),
    };

    private FailedWork? WorkOf(OfflineRequest sender, SyncRequest request, SentFailure sent)
    {
        if (sent is not { Work: { } work, Operations: { } operations, Repeated: false, Parked: false, Error: not OfflineFailure.Uncertain })
            return null;

        var text = Encoding.UTF8.GetString(operations.Bytes.Span);
        try
        {
            var mark = request.Mark ?? default;
            var era = request.Era ?? default;
            var reported = new ReportedWork(sender.Bucket, sender.UserName, request.Device, mark, era, sent.Error, text, work);
            return new FailedWork(reported, documents);
        }
        catch (Exception malformed) when (malformed is JsonException or ArgumentException)
        {
            return null;
        }
    }

    private static List<OfflineStep> StepsOf(RawJson? operations)
    {
        List<OfflineStep> steps = [];
        return operations is { } json && new StepReader(steps, isExtended: true).Read(json.Bytes.Span) is null ? steps : [];
    }

    /// <summary>A change for which the handler throws does not keep the others from it.</summary>
    private async Task<bool> TryHandleAsync(OfflineRequest sender, SyncRequest request, IReadOnlyList<SentFailure> failures)
    {
        using var deadline = new CancellationTokenSource(TimeMax, clock);
        Exception? firstError = null;
        foreach (var sent in failures)
        {
            try
            {
                deadline.Token.ThrowIfCancellationRequested();
                await handler(FailureOf(sender, request, sent), deadline.Token).WaitAsync(deadline.Token);
            }
            catch (Exception thrown) when (thrown is not OutOfMemoryException)
            {
                firstError ??= thrown;
            }
        }

        if (firstError is not null) SayFailed(log, firstError, sender.UserName, sender.Bucket);
        return firstError is null;
    }
}
