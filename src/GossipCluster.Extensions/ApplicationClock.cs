using GossipCluster.Client;
using Microsoft.Extensions.DependencyInjection;

namespace GossipCluster.Extensions;

/// <summary>Finds the clock for cache entries and rate limits.</summary>
internal static class ApplicationClock
{
    /// <summary>The application's own clock, or else that of the store. Libraries register the system's clock unasked.</summary>
    public static TimeProvider Of(IServiceProvider services) =>
        services.GetService<TimeProvider>() is { } own && own != TimeProvider.System
            ? own
            : services.GetRequiredService<IGossipCluster>().Clock;
}
