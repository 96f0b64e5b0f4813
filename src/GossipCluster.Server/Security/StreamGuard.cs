namespace GossipCluster.Node.Security;

/// <summary>Ends a stream soon after the token of its reader was revoked or has expired.</summary>
internal sealed class StreamGuard(AccessTokens tokens, TimeProvider clock) : IEndpointFilter
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var http = context.HttpContext;
        if (http.User is not Caller { Id.Length: > 0 } caller) return await next(context);
        await using var timer = clock.CreateTimer(
            _ =>
            {
                if (!tokens.IsValid(caller)) http.Abort();
            },
            null,
            CheckInterval,
            CheckInterval);
        return await next(context);
    }
}
