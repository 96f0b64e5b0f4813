using GossipCluster.Client;
using GossipCluster.Extensions.Subscriptions;

namespace GossipCluster.Extensions;

/// <summary>The settings of a subscription. Instances of the application need not agree on its numbers.</summary>
public sealed record SubscriptionOptions
{
    /// <summary>For how many documents the handler runs at the same time.</summary>
    /// <value>1 to 1,024. Default: 16, so that one slow call holds up no other document.</value>
    public int ConcurrencyMax { get; init; } = 16;

    /// <summary>How long after the crash of an instance another one can take over.</summary>
    /// <value>1 second to 1 day. Default: 15 s, which outlasts the failure of a node.</value>
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>The pause between attempts to take over. A failed document waits twice as long each time, up to 64 such pauses.</summary>
    /// <value>1 ms to 1 day, in real time. Default: 1 s.</value>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long running calls may go on when the application stops. Then their token is cancelled.</summary>
    /// <value>0 to 1 day, in real time. Default: 10 s, a third of the time that .NET and Kubernetes allow for a stop.</value>
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The health check is degraded if a document has waited for longer.</summary>
    /// <value>1 ms to 1 day. Default: 1 minute.</value>
    public TimeSpan BacklogAgeMax { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Changes how documents are read, as in <c>documents => documents.With(ShopJson.Default)</c>.</summary>
    public Func<DocumentType, DocumentType>? Documents { get; init; }

    /// <summary>The key of a client from <c>AddKeyedGossipClusterClient</c>. Default: the store without a key.</summary>
    public string? ClientName { get; init; }

    internal SubscriptionRules Rules { get; init; } = SubscriptionRules.Default;

    internal string? ErrorOf()
    {
        if (ConcurrencyMax is < 1 or > 1024) return $"{nameof(ConcurrencyMax)} must be from 1 to 1,024.";
        if (LeaseDuration is { TotalSeconds: < 1 } or { TotalDays: > 1 }) return $"{nameof(LeaseDuration)} must be from 1 second to 1 day.";
        if (!IsDelay(RetryDelay)) return $"{nameof(RetryDelay)} must be from 1 ms to 1 day.";
        if (StopTimeout is { Ticks: < 0 } or { TotalDays: > 1 }) return $"{nameof(StopTimeout)} must be from 0 to 1 day.";
        return IsDelay(BacklogAgeMax) ? null : $"{nameof(BacklogAgeMax)} must be from 1 ms to 1 day.";
    }

    private static bool IsDelay(TimeSpan time) => time is { TotalMilliseconds: >= 1, TotalDays: <= 1 };
}
