using System.Text.Json;
using GossipCluster.Node.Http.Messages;
using Microsoft.AspNetCore.Diagnostics;

namespace GossipCluster.Node.Http.Server;

/// <summary>Answers requests that end with an exception. The client gets an error message and never a stack trace.</summary>
internal sealed partial class FaultHandler(ILogger<FaultHandler> log) : IExceptionHandler
{
    public async ValueTask<bool> TryHandleAsync(HttpContext httpContext, Exception exception, CancellationToken cancellationToken)
    {
        // The server refuses a request while reading it: an invalid parameter or chunk, too slow, or too large.
        if (exception is BadHttpRequestException bad)
        {
            await (bad.InnerException is JsonException json ? Refusal.BadJson(json.Message) : new Refusal(bad.StatusCode, "bad-request", bad.Message)).ExecuteAsync(httpContext);
            return true;
        }

        LogFault(exception, httpContext.Request.Method, (httpContext.Features.Get<IExceptionHandlerFeature>()?.Endpoint ?? httpContext.GetEndpoint())?.DisplayName ?? "no endpoint");
        await (exception is OutOfMemoryException ? Refusal.OutOfMemory : Refusal.Fault).For(httpContext.Request).ExecuteAsync(httpContext);
        return true;
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "A {Method} request to {Endpoint} failed because of an internal error and was answered with 503")]
    private partial void LogFault(Exception fault, string method, string endpoint);
}
