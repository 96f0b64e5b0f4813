using System.Security.Claims;
using GossipCluster.Client;
using Microsoft.AspNetCore.Http;

namespace GossipCluster.Extensions;

/// <summary>Settings of one endpoint for devices. Each instance of the application counts rates, requests and memory by itself.</summary>
public sealed class OfflineEndpointOptions
{
    /// <summary>Names the user of a request, or returns null if nobody is signed in. Devices and limits belong to this name.</summary>
    /// <value>
    /// It must be unique, never change, and have at most 256 bytes.
    /// Default: the authenticated identity's claim <see cref="ClaimTypes.NameIdentifier"/> or <c>sub</c>, or else its name.
    /// </value>
    public Func<HttpContext, string?> UserName { get; init; } = NameOfSignedInUser;

    /// <summary>The cluster.</summary>
    /// <value>Default: the application's service.</value>
    public IGossipCluster? Store { get; init; }

    /// <summary>Says how your classes are stored, as in <c>documents => documents.With(ShopJson.Default)</c>.</summary>
    /// <value>Default: as a <see cref="DocumentType"/> stores them.</value>
    public Func<DocumentType, DocumentType>? Documents { get; init; }

    /// <summary>Gets each change of a device that was refused or is uncertain. It can get the same one several times.</summary>
    /// <value>
    /// The device waits for it, and the token ends all calls of a request after 10 s. If it throws, the device syncs on, and reports the
    /// change again later. Default: devices report nothing.
    /// </value>
    public Func<OfflineFailure, CancellationToken, Task>? OnFailedChange { get; init; }

    /// <summary>The rate of one user, who can save up for ten seconds. Each 16 KiB in either direction counts as a request.</summary>
    /// <value>At least 1. Default: 100, enough for a busy shop whose tills share a user.</value>
    public int RequestsPerSecond { get; init; } = 100;

    /// <summary>How many requests one user can have open. The same number can wait for changes.</summary>
    /// <value>At least 1. Default: 256. A device needs one for each of its buckets.</value>
    public int OpenRequestsMax { get; init; } = 256;

    /// <summary>How many devices one user can register in one bucket.</summary>
    /// <value>1 to 10,000. Default: 100, a hundredth of what a bucket can have.</value>
    public int DevicesMax { get; init; } = 100;

    /// <summary>The memory for large requests and replies of all users. One user gets an eighth of it.</summary>
    /// <value>Bytes, at least 128 MiB, so that a user has room for the largest request and its reply. Default: 256 MiB.</value>
    public long MemoryBytesMax { get; init; } = 256 << 20;

    internal string? ErrorOf() => this switch
    {
        { UserName: null } => $"{nameof(UserName)} must not be null.",
        { RequestsPerSecond: < 1 } => $"{nameof(RequestsPerSecond)} must be at least 1.",
        { OpenRequestsMax: < 1 } => $"{nameof(OpenRequestsMax)} must be at least 1.",
        { DevicesMax: < 1 or > 10_000 } => $"{nameof(DevicesMax)} must be 1 to 10,000.",
        { MemoryBytesMax: < 128 << 20 } => $"{nameof(MemoryBytesMax)} must be at least 128 MiB.",
        _ => null,
    };

    private static string? NameOfSignedInUser(HttpContext http)
    {
        var identity = http.User.Identities.FirstOrDefault(identity => identity.IsAuthenticated);
        var id = identity?.FindFirst(ClaimTypes.NameIdentifier) ?? identity?.FindFirst("sub");
        return id?.Value ?? identity?.Name;
    }
}
