using System.Collections.Immutable;
using System.Text.Json.Serialization;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Metadata;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>Creates, lists and revokes access tokens.</summary>
internal static class TokenEndpoints
{
    private const int DaysDefault = 90;

    public static void MapTokens(this IEndpointRouteBuilder cluster)
    {
        var tokens = cluster.MapGroup("/tokens").Needs(Access.Admin);
        tokens.MapRead(string.Empty, List);
        tokens.MapPost(string.Empty, CreateAsync).WithExamples(("for a shop", """{"name":"shop","permissions":["write:sets/cart-*","read:counters"],"days":90}"""));
        tokens.MapDelete("/{id}", RevokeAsync);
    }

    /// <summary>List the access tokens</summary>
    /// <remarks>The tokens themselves are shown only once, when they are created. `state` is `valid`, `revoked` or `expired`.</remarks>
    internal static IResult List(AccessTokens tokens, TimeProvider clock) => Answer.Json(new { Required = tokens.AreRequired, Tokens = tokens.All.Select(one => Describe(one.Id, one.Token, clock)) });

    /// <summary>Create an access token</summary>
    /// <remarks>
    /// `permissions` are `read`, `write`, `observe` and `admin`; all but `observe` can be limited to a bucket type, a bucket or a prefix: `write:carts/shop-*`. The token expires after
    /// `days`, by default 90. `token` in the answer is the only copy. `GossipCluster-Nodes` says on how many nodes it is already valid.
    /// </remarks>
    internal static async Task<IResult> CreateAsync(NewToken body, HttpContext http, ICluster cluster, AccessTokens tokens, AuditLog log, TimeProvider clock)
    {
        var permissions = ImmutableArray.CreateBuilder<Permission>();
        foreach (var text in body.Permissions)
        {
            if (!Permission.TryParse(text, out var permission)) return new Refusal(400, "bad-permission", $"'{text}' is not a permission. {Permission.Rule}");
            permissions.Add(permission);
        }

        if (body.Days is < 1 or > 3_650) return new Refusal(400, "bad-token", "days must be from 1 to 3650.");
        var (secret, id, token) = tokens.Create(body.Name, permissions.ToImmutable(), TimeSpan.FromDays(body.Days ?? DaysDefault));
        if (token.ErrorOf() is { } error) return new Refusal(400, "bad-token", error);
        if (await PutAsync(http, cluster, id, token) is { } refusal) return refusal;
        log.Add(http, $"the token {id} for '{body.Name}': {string.Join(' ', token.Permissions)}", "created");
        return Answer.Json(new { Id = id, Token = secret, token.Name, Permissions = token.Permissions.Select(permission => permission.ToString()), Expires = Answer.Time(token.Expires) }, StatusCodes.Status201Created);
    }

    /// <summary>Revoke an access token</summary>
    /// <remarks>`GossipCluster-Nodes` says on how many nodes it is already refused. Nodes that are cut off refuse it when they can connect again, or when it expires.</remarks>
    internal static async Task<IResult> RevokeAsync(string id, HttpContext http, ICluster cluster, AccessTokens tokens, AuditLog log, TimeProvider clock)
    {
        if (tokens.All.FirstOrDefault(one => one.Id == id).Token is not { } token) return new Refusal(404, "unknown-token", "There is no token with this id. To list the tokens: GET /cluster/tokens");

        // A repeated request also counts the nodes, because its caller wants to know whether all have the change by now.
        if (await PutAsync(http, cluster, id, token with { IsRevoked = true }) is { } refusal) return refusal;
        log.Add(http, $"to revoke the token {id} of '{token.Name}'", "done");
        return Answer.Json(Describe(id, token with { IsRevoked = true }, clock));
    }

    private static async Task<Refusal?> PutAsync(HttpContext http, ICluster cluster, string id, AccessToken token)
    {
        switch (await cluster.ChangeAsync(new MetadataProtocol.PutToken(id, token), http.RequestAborted))
        {
            case ChangeReply.Done done:
                http.Response.Headers[Answer.NodesHeader] = done.Nodes.ToString(System.Globalization.CultureInfo.InvariantCulture);
                return null;
            case ChangeReply.Refused refused:
                return new Refusal(409, "token-refused", refused.Error.Sentence);
            case ChangeReply.Undecided undecided:
                return Refusal.Unavailable(undecided.Sentence);
            case var reply:
                throw new System.Diagnostics.UnreachableException(reply.GetType().Name);
        }
    }

    private static object Describe(string id, AccessToken token, TimeProvider clock) => new
    {
        Id = id,
        token.Name,
        Permissions = token.Permissions.Select(permission => permission.ToString()),
        Created = Answer.Time(token.Created),
        Expires = Answer.Time(token.Expires),
        State = token.IsRevoked ? "revoked" : token.Expires <= clock.GetUtcNow() ? "expired" : "valid",
    };
}

/// <summary>The body of a request for a new token.</summary>
/// <param name="Name">Who uses it.</param>
/// <param name="Permissions">What it allows.</param>
/// <param name="Days">Its lifetime in days; null for the default.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record NewToken(string Name, string[] Permissions, int? Days = null);
