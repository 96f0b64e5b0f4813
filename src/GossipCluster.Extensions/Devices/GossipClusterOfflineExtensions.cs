using System.Diagnostics.CodeAnalysis;
using GossipCluster.Extensions;
using GossipCluster.Extensions.Devices;
using Microsoft.AspNetCore.Routing;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Maps the endpoint through which devices sync their offline copies.</summary>
public static class GossipClusterOfflineExtensions
{
    /// <summary>Lets the devices of signed-in users sync buckets of one type, as far as the application allows.</summary>
    /// <param name="routes">The application.</param>
    /// <param name="pattern">The path, such as <c>/sync</c>.</param>
    /// <param name="bucketType">An atomic type of documents. It must exist when the first device syncs.</param>
    /// <param name="authorize">Says what a user may do with a bucket. It runs for each request, before the body is read.</param>
    /// <param name="options">How users are named, and their limits.</param>
    /// <exception cref="ArgumentException">An option is out of range.</exception>
    /// <exception cref="InvalidOperationException">The application has no cluster among its services.</exception>
    public static IEndpointConventionBuilder MapGossipOffline(
        this IEndpointRouteBuilder routes, [StringSyntax("Route")] string pattern, string bucketType,
        Func<OfflineRequest, ValueTask<OfflineAccess>> authorize, OfflineEndpointOptions? options)
    {
        ArgumentNullException.ThrowIfNull(routes);
        ArgumentException.ThrowIfNullOrEmpty(bucketType);
        ArgumentNullException.ThrowIfNull(authorize);
        options ??= new OfflineEndpointOptions();
        if (options.ErrorOf() is { } error) throw new ArgumentException(error, nameof(options));

        var endpoint = new OfflineEndpoint(routes.ServiceProvider, bucketType, authorize, options);
        return routes.MapPost(pattern, endpoint.ServeAsync).DisableCookieRedirect();
    }

    /// <summary>Maps the endpoint for devices with an asynchronous callback and the default options.</summary>
    public static IEndpointConventionBuilder MapGossipOffline(
        this IEndpointRouteBuilder routes, [StringSyntax("Route")] string pattern, string bucketType,
        Func<OfflineRequest, ValueTask<OfflineAccess>> authorize) =>
        routes.MapGossipOffline(pattern, bucketType, authorize, options: null);

    /// <summary>Maps the endpoint for devices with a synchronous callback.</summary>
    public static IEndpointConventionBuilder MapGossipOffline(
        this IEndpointRouteBuilder routes, [StringSyntax("Route")] string pattern, string bucketType,
        Func<OfflineRequest, OfflineAccess> authorize, OfflineEndpointOptions? options)
    {
        ArgumentNullException.ThrowIfNull(authorize);
        return routes.MapGossipOffline(pattern, bucketType, request => ValueTask.FromResult(authorize(request)), options);
    }

    /// <summary>Maps the endpoint for devices with a synchronous callback and the default options.</summary>
    public static IEndpointConventionBuilder MapGossipOffline(
        this IEndpointRouteBuilder routes, [StringSyntax("Route")] string pattern, string bucketType,
        Func<OfflineRequest, OfflineAccess> authorize) =>
        routes.MapGossipOffline(pattern, bucketType, authorize, options: null);
}
