using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Messages;
using Microsoft.AspNetCore.Authorization;

namespace GossipCluster.Node.Security;

/// <summary>What a request needs. It depends on the method and, if the path names a bucket type or a bucket, on the permissions for these.</summary>
/// <param name="Read">For GET and HEAD.</param>
/// <param name="Change">For all other methods.</param>
internal sealed record AccessRequirement(Access Read, Access Change) : IAuthorizationRequirement
{
    /// <summary>The item of a request that says which permission was missing.</summary>
    public const string Missing = "gossip-missing-permission";

    public static Refusal Refuse(string needed) => new(403, "not-allowed", $"The access token does not allow this. It needs the permission {needed}.");

    /// <summary>Returns null if the caller may do this, otherwise the permission that is missing.</summary>
    public static string? MissingOf(Caller caller, Access needed, string type, string bucket) =>
        caller.May(needed, type, bucket) ? null : (type.Length == 0 ? new Permission(needed) : new Permission(needed, type, bucket.Length == 0 ? null : bucket)).ToString();
}

/// <summary>Checks <see cref="AccessRequirement"/>.</summary>
internal sealed class AccessHandler : AuthorizationHandler<AccessRequirement, HttpContext>
{
    protected override Task HandleRequirementAsync(AuthorizationHandlerContext context, AccessRequirement requirement, HttpContext resource)
    {
        if (context.User is not Caller caller) return Task.CompletedTask;
        var isRead = HttpMethods.IsGet(resource.Request.Method) || HttpMethods.IsHead(resource.Request.Method);
        var path = resource.Features.Get<RequestPath>();

        // If no endpoint matches, any valid token is enough to get the 404 or 405.
        var missing = resource.GetEndpoint() is RouteEndpoint
            ? AccessRequirement.MissingOf(caller, isRead ? requirement.Read : requirement.Change, path?.Type ?? string.Empty, path?.Bucket ?? string.Empty)
            : null;
        if (missing is null) context.Succeed(requirement);
        else resource.Items[AccessRequirement.Missing] = missing;
        return Task.CompletedTask;
    }
}

/// <summary>Says for each endpoint what it needs. An endpoint that says nothing needs <see cref="Access.Admin"/>.</summary>
internal static class AccessRules
{
    /// <summary>For endpoints that only pass on requests with the caller's token.</summary>
    public static AuthorizationPolicy AnyToken { get; } = new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build();

    public static void AddAccess(this IServiceCollection services)
    {
        services.AddSingleton<AuditLog>();

        // AddAuthentication would also create keys for cookies, which the node does not use, and write them to the home directory.
        services.AddWebEncoders();
        services.AddTransient<TokenAuthentication>();
        services.AddAuthenticationCore(authentication =>
        {
            authentication.DefaultScheme = TokenAuthentication.Scheme;
            authentication.AddScheme<TokenAuthentication>(TokenAuthentication.Scheme, null);
        });
        services.AddSingleton<IAuthorizationHandler, AccessHandler>();
        services.AddAuthorizationBuilder().SetFallbackPolicy(PolicyOf(Access.Admin, Access.Admin));
    }

    /// <summary>Sets what the endpoints need, unless they say it themselves.</summary>
    /// <param name="endpoints">One endpoint or a group.</param>
    /// <param name="read">For GET and HEAD.</param>
    /// <param name="change">For all other methods.</param>
    public static T Needs<T>(this T endpoints, Access read, Access change = Access.Admin)
        where T : IEndpointConventionBuilder
    {
        var policy = PolicyOf(read, change);
        endpoints.Finally(endpoint =>
        {
            if (!endpoint.Metadata.Any(one => one is AuthorizationPolicy or IAllowAnonymous or IAuthorizeData)) endpoint.Metadata.Add(policy);
        });
        return endpoints;
    }

    private static AuthorizationPolicy PolicyOf(Access read, Access change) => new([new AccessRequirement(read, change)], []);
}
