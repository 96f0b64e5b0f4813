using System.Security.Claims;
using Microsoft.AspNetCore.Http;

namespace GossipCluster.Extensions;

/// <summary>A signed-in user's device asks to sync a bucket.</summary>
public sealed class OfflineRequest
{
    /// <summary>The request, with its services and route values.</summary>
    public required HttpContext Http { get; init; }

    /// <summary>The user's claims.</summary>
    public ClaimsPrincipal User => Http.User;

    /// <summary>The result of <see cref="OfflineEndpointOptions.UserName"/>.</summary>
    public required string UserName { get; init; }

    /// <summary>The bucket, exactly as the cluster gets it. The device chooses it, and upper and lower case differ.</summary>
    public required string Bucket { get; init; }
}
