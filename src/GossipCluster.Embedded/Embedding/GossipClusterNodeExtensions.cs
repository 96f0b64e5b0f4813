using GossipCluster.Client;
using GossipCluster.Node;
using GossipCluster.Node.Dashboard;
using GossipCluster.Node.Embedding;
using GossipCluster.Node.Http.Messages;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Microsoft.Extensions.Hosting;

/// <summary>Runs a node inside an application. The instances of the application form the cluster.</summary>
public static class GossipClusterNodeExtensions
{
    private static readonly Refusal Closed = new(403, "not-allowed", "The application has not said who may use this API. Call RequireAuthorization with a policy on the result of MapGossipCluster or MapGossipDashboard.");
    private static readonly Refusal BadPrefix = new(400, "bad-path", "Write the beginning of the path without escapes and dots.");

    /// <summary>Adds a node that starts and stops with the host, an <see cref="IGossipCluster"/> for its data, and the health check <c>gossipcluster</c>.</summary>
    /// <param name="builder">The application.</param>
    /// <param name="configure">Changes the settings after they were read from the configuration.</param>
    /// <remarks>If the settings are invalid, the start of the host throws an <see cref="Options.OptionsValidationException"/> with all errors.</remarks>
    public static IHostApplicationBuilder AddGossipCluster(this IHostApplicationBuilder builder, Action<GossipClusterOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var services = builder.Services;
        if (!services.Any(service => service.ServiceType == typeof(EmbeddedNode)))
        {
            services.Configure<GossipClusterOptions>(options => options.Read(builder.Configuration.GetSection(GossipClusterOptions.Section)));
            services.AddSingleton<EmbeddedNode>().AddHostedService(NodeOf);
            services.AddHealthChecks().Add(new HealthCheckRegistration("gossipcluster", NodeOf, failureStatus: null, tags: null));
        }

        // A test may have replaced the node already.
        if (!services.Any(service => service.ServiceType == typeof(IApplicationNode)))
        {
            services.AddSingleton<IApplicationNode>(provider => provider.GetRequiredService<EmbeddedNode>());
            services.AddSingleton<IGossipCluster>(provider => provider.GetRequiredService<EmbeddedNode>().Client);
        }

        if (configure is not null) services.Configure(configure);
        return builder;
    }

    /// <summary>Serves the node's HTTP API below a path of the application.</summary>
    /// <returns>
    /// The endpoint. It answers 403 until you call <c>RequireAuthorization</c> with a policy on it. Callers that pass are administrators of the whole cluster.
    /// </returns>
    /// <exception cref="InvalidOperationException"><see cref="AddGossipCluster"/> was not called.</exception>
    public static IEndpointConventionBuilder MapGossipCluster(this IEndpointRouteBuilder routes, string prefix = "/gossip") => Map(routes, prefix, isDashboard: false);

    /// <summary>Serves the dashboard below a path of the application, with only the part of the API that the page uses.</summary>
    /// <returns>
    /// The endpoint. It answers 403 until you call <c>RequireAuthorization</c> with a policy on it. Callers that pass can read and change all data, and change the ring.
    /// </returns>
    /// <exception cref="InvalidOperationException"><see cref="AddGossipCluster"/> was not called.</exception>
    public static IEndpointConventionBuilder MapGossipDashboard(this IEndpointRouteBuilder routes, string prefix = "/gossip-dashboard") => Map(routes, prefix, isDashboard: true);

    private static IApplicationNode NodeOf(IServiceProvider services) => services.GetRequiredService<IApplicationNode>();

    private static IEndpointConventionBuilder Map(IEndpointRouteBuilder routes, string prefix, bool isDashboard)
    {
        ArgumentNullException.ThrowIfNull(routes);
        var node = routes.ServiceProvider.GetService<IApplicationNode>()
            ?? throw new InvalidOperationException("Call AddGossipCluster first.");
        var stopping = routes.ServiceProvider.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        return routes.MapGroup(prefix).Map("{**rest}", http => ServeAsync(node, http, isDashboard, stopping)).ExcludeFromDescription();
    }

    private static async Task ServeAsync(IApplicationNode node, HttpContext http, bool isDashboard, CancellationToken stopping)
    {
        // The default and fallback policies are not enough: they usually admit every user. AllowAnonymous on a group would switch any policy off.
        var metadata = http.GetEndpoint()!.Metadata;
        var isOpen = metadata.GetMetadata<IAllowAnonymous>() is null && metadata.Any(one => one is IAuthorizeData { Policy: not null } or IAuthorizeData { Roles: not null } or AuthorizationPolicy);
        var prefix = (http.Request.Path.Value ?? string.Empty)[..^((http.GetRouteValue("rest") as string)?.Length ?? 0)].TrimEnd('/');
        if (!isOpen || TargetOf(http, prefix) is not { } target)
        {
            await (isOpen ? BadPrefix : Closed).ExecuteAsync(http);
            return;
        }

        if (isDashboard && !DashboardEndpoints.Uses(http.Request.Method, target))
        {
            // Relative, because a proxy may have removed the beginning of the path.
            var page = http.Request.Path.Value?.EndsWith('/') == true ? "dashboard" : $"./{Path.GetFileName(http.Request.PathBase.Add(prefix).ToUriComponent())}/dashboard";
            await (target.Split('?')[0] == "/" ? Results.Redirect(page) : Results.NotFound()).ExecuteAsync(http);
            return;
        }

        var features = http.Features;
        var request = new LocalRequest(http.Request.Method, target) { Body = http.Request.Body, CanHaveBody = features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody ?? true };
        foreach (var (name, value) in http.Request.Headers) request.Headers[name] = value;
        request.Headers.Remove("Cookie");
        var inner = request.ToContext(features.GetRequiredFeature<IHttpResponseFeature>(), features.GetRequiredFeature<IHttpResponseBodyFeature>(), features.GetRequiredFeature<IHttpRequestLifetimeFeature>());
        inner.Connection.RemoteIpAddress = http.Connection.RemoteIpAddress;

        http.Response.OnStarting(() =>
        {
            if (http.Response.Headers.Location is [['/', ..] location]) http.Response.Headers.Location = http.Request.PathBase.Add(prefix).ToUriComponent() + location;
            if (stopping.IsCancellationRequested && http.Response.ContentType == "text/event-stream") inner.Abort();
            return Task.CompletedTask;
        });

        // The application's server waits for all requests before the node stops, and a watch has no end.
        await using var endsWatch = stopping.Register(() =>
        {
            if (inner.Response.HasStarted && inner.Response.ContentLength is null) inner.Abort();
        });
        await node.ServeAsync(inner);
    }

    /// <summary>The target as the client sent it, without the prefix. The decoded path would lose escaped characters in keys.</summary>
    private static string? TargetOf(HttpContext http, string prefix)
    {
        var raw = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;

        // A test server has no raw target. A proxy may have removed the path base.
        if (string.IsNullOrEmpty(raw)) raw = http.Request.Path + http.Request.QueryString;
        var sent = Array.Find([http.Request.PathBase.Value + prefix, prefix], start => raw.StartsWith(start, StringComparison.Ordinal));
        return sent is null ? null : "/" + raw[sent.Length..].TrimStart('/');
    }
}
