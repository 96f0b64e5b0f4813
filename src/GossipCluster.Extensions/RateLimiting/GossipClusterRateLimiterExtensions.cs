using System.Threading.RateLimiting;
using GossipCluster.Client;
using GossipCluster.Extensions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.Logging;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Limits requests over all instances with the registered <see cref="IGossipCluster"/>.</summary>
public static class GossipClusterRateLimiterExtensions
{
    /// <summary>Adds a policy with a <see cref="GossipClusterRateLimiter"/>.</summary>
    /// <param name="limiter">The settings of ASP.NET Core's rate limiting.</param>
    /// <param name="policyName">The name for <c>RequireRateLimiting</c>.</param>
    /// <param name="options">The limit.</param>
    /// <param name="partitionOf">Gives each user, address or tenant its own limit. Requests for which it returns null share one. Default: one limit for all requests.</param>
    /// <exception cref="InvalidOperationException">An option is out of range.</exception>
    public static RateLimiterOptions AddGossipClusterLimiter(
        this RateLimiterOptions limiter, string policyName, GossipClusterRateLimiterOptions options, Func<HttpContext, string?>? partitionOf = null)
    {
        ArgumentNullException.ThrowIfNull(limiter);
        ArgumentNullException.ThrowIfNull(options);
        options.Validated();
        return limiter.AddPolicy(policyName, http => RateLimitPartition.Get(partitionOf?.Invoke(http) ?? string.Empty, partition => new GossipClusterRateLimiter(
            http.RequestServices.GetRequiredService<IGossipCluster>(), $"{policyName}/{partition}", options,
            ApplicationClock.Of(http.RequestServices), http.RequestServices.GetService<ILogger<GossipClusterRateLimiter>>())));
    }
}
