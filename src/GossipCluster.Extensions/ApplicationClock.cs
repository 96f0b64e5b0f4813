using GossipCluster.Client;
using Microsoft.Extensions.DependencyInjection;

namespace GossipCluster.Extensions;

/// <summary>Finds the clock for cache entries and rate limits.</summary>
internal static class ApplicationClock
{
    /// <summary>The application's own clock, or else that of the store. Many libraries register the system's, so that is no choice.</summary>
    public static TimeProvider Of(IServiceProvider services) =>
        services.GetService<TimeProvider>() is { } own && own != TimeProvider.System
            ? own
            : services.GetRequiredService<IGossipCluster>().Clock;
}
