using System.Diagnostics.Metrics;
using GossipCluster.Client;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using static System.FormattableString;

namespace GossipCluster.Extensions.Subscriptions;

/// <summary>Shows a subscription of this instance in logs, metrics and a health check.</summary>
internal sealed partial class SubscriptionStatus : IHealthCheck
{
    public const string MeterName = "GossipCluster.Subscriptions";

    private const string Prefix = "gossipcluster.subscription";

    private readonly string _name;
    private readonly TimeSpan _ageMax;
    private readonly ILogger _log;
    private readonly KeyValuePair<string, object?> _label;
    private readonly Counter<long> _calls;
    private volatile Backlog? _backlog;
    private volatile string? _interruption;

    public SubscriptionStatus(string name, TimeSpan ageMax, IMeterFactory meters, ILoggerFactory logs)
    {
        _name = name;
        _ageMax = ageMax;
        _log = logs.CreateLogger(MeterName);
        _label = new("subscription", name);

        var meter = meters.Create(MeterName);
        _calls = meter.CreateCounter<long>($"{Prefix}.calls", "{call}", "Finished calls of the handler.");
        meter.CreateObservableGauge($"{Prefix}.backlog", () => Measure(now => now.Count), "{document}", "Documents that are not handled.");
        meter.CreateObservableGauge($"{Prefix}.failing", () => Measure(now => now.Failing), "{document}", "Documents that are retried.");
        meter.CreateObservableGauge($"{Prefix}.backlog.age", () => Measure(now => now.Age.TotalSeconds), "s", "The longest present wait.");
    }

    public bool IsInterrupted => _interruption is not null;

    public void Started(Backlog backlog, long fence)
    {
        _backlog = backlog;
        if (!IsInterrupted) SayStarted(_log, _name, fence);
    }

    public void Stopped() => _backlog = null;

    public void Connected()
    {
        if (Interlocked.Exchange(ref _interruption, null) is not null) SayResumed(_log, _name);
    }

    public void Interrupted(Exception error)
    {
        if (Interlocked.Exchange(ref _interruption, error.Message) != error.Message) SayInterrupted(_log, _name, error);
    }

    public void Handled() => _calls.Add(1, _label, new("outcome", "handled"));

    public void HandlerFailed(DocumentId id, int attempts, Exception error)
    {
        _calls.Add(1, _label, new("outcome", "failed"));
        if (int.IsPow2(attempts)) SayHandlerFailed(_log, _name, id, attempts, error);
    }

    public void HandlerCancelled(DocumentId id) => SayHandlerCancelled(_log, _name, id);

    public void ReadFailed(DocumentId id, GossipClusterException error) => SayReadFailed(_log, _name, id, error);

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var now = _backlog?.Summarize();
        var (isHealthy, description) = now switch
        {
            _ when _interruption is { } reason => (false, $"The subscription is interrupted: {reason}"),
            null => (true, "This instance waits to take over."),
            { Failing: > 0 } => (false, Invariant($"Backlog: {now.Count}. The handler fails for {now.Failing}, which the log names.")),
            _ when now.Age > _ageMax => (false, Invariant($"Backlog: {now.Count}. The longest wait is {now.Age.TotalSeconds:0} s.")),
            { IsComparing: true } => (true, Invariant($"Backlog: at least {now.Count}. The documents are being compared.")),
            _ => (true, Invariant($"Backlog: {now.Count}.")),
        };
        return Task.FromResult(new HealthCheckResult(isHealthy ? HealthStatus.Healthy : context.Registration.FailureStatus, description));
    }

    private IEnumerable<Measurement<double>> Measure(Func<BacklogSummary, double> figure)
    {
        if (_backlog is { } backlog) yield return new Measurement<double>(figure(backlog.Summarize()), _label);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "This instance runs the subscription {Name}, with the fencing number {Fence}")]
    private static partial void SayStarted(ILogger log, string name, long fence);

    [LoggerMessage(Level = LogLevel.Information, Message = "The subscription {Name} is no longer interrupted")]
    private static partial void SayResumed(ILogger log, string name);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The subscription {Name} is interrupted, and tries again")]
    private static partial void SayInterrupted(ILogger log, string name, Exception error);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The subscription {Name} cannot read {Document}, and tries again")]
    private static partial void SayReadFailed(ILogger log, string name, DocumentId document, Exception error);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The subscription {Name} cancelled its call for {Document}. It will be repeated")]
    private static partial void SayHandlerCancelled(ILogger log, string name, DocumentId document);

    [LoggerMessage(Level = LogLevel.Error, Message = "The subscription {Name} failed for {Document} in attempt {Attempt}, and tries again")]
    private static partial void SayHandlerFailed(ILogger log, string name, DocumentId document, int attempt, Exception error);
}
