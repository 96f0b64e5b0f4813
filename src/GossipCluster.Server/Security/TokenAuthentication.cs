using System.Text;
using System.Text.Encodings.Web;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Messages;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.Options;

namespace GossipCluster.Node.Security;

/// <summary>Identifies the caller by an access token: <c>Authorization: Bearer gct_…</c>, or as the password of Basic authentication, which browsers and Riak clients use.</summary>
internal sealed class TokenAuthentication(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder, AccessTokens tokens, AuditLog audit)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, logger, encoder)
{
    public new const string Scheme = "token";

    private static readonly Refusal NoToken = new(401, "token-required", "This node needs an access token: Authorization: Bearer gct_... To create one: gossip token create");
    private static readonly Refusal BadToken = new(401, "token-refused", "The access token is wrong, expired or revoked. To create a new one: gossip token create");

    /// <summary>Who sends a request; null without a valid token.</summary>
    public static Caller? CallerOf(HttpRequest request, AccessTokens tokens) =>
        !tokens.AreRequired ? Caller.Anybody : TextOf(request.Headers.Authorization.ToString()) is { } text ? tokens.Find(text) : null;

    /// <summary>The token in the header; null if there is none.</summary>
    public static string? TextOf(string header)
    {
        if (header.StartsWith("Bearer ", StringComparison.OrdinalIgnoreCase)) return header[7..].Trim();
        if (!header.StartsWith("Basic ", StringComparison.OrdinalIgnoreCase)) return null;
        var bytes = new byte[header.Length];
        if (!Convert.TryFromBase64String(header[6..].Trim(), bytes, out var length)) return null;
        var text = Encoding.UTF8.GetString(bytes, 0, length);
        return text.IndexOf(':', StringComparison.Ordinal) is >= 0 and var colon ? text[(colon + 1)..] : null;
    }

    protected override Task<AuthenticateResult> HandleAuthenticateAsync() => Task.FromResult(Authenticate());

    protected override Task HandleChallengeAsync(AuthenticationProperties properties)
    {
        var wasSent = Request.Headers.Authorization.Count > 0;
        if (wasSent && !tokens.AreKnown) return Refusal.Unavailable("This node is starting and does not know the access tokens yet. Try again in a moment.").ExecuteAsync(Context);
        Response.Headers.WWWAuthenticate = new([$"Bearer realm=\"GossipCluster\"{(wasSent ? ", error=\"invalid_token\"" : string.Empty)}", "Basic realm=\"GossipCluster\", charset=\"UTF-8\""]);
        var refusal = wasSent ? BadToken : NoToken;
        audit.Refused(Context, refusal.Title);
        return refusal.ExecuteAsync(Context);
    }

    protected override Task HandleForbiddenAsync(AuthenticationProperties properties)
    {
        var needed = Context.Items[AccessRequirement.Missing] as string ?? nameof(Access.Admin).ToLowerInvariant();
        audit.Refused(Context, $"needs {needed}");
        return AccessRequirement.Refuse(needed).ExecuteAsync(Context);
    }

    private AuthenticateResult Authenticate() => CallerOf(Request, tokens) is { } caller ? AuthenticateResult.Success(new AuthenticationTicket(caller, Scheme)) : AuthenticateResult.NoResult();
}
