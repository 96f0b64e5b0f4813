using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Dashboard;

/// <summary>Serves the files of the dashboard, which are part of this assembly. The page uses only the public API.</summary>
/// <remarks>
/// It is plain JavaScript. Blazor Server with MudBlazor adds 12 MB, violates the Content-Security-Policy, and loses its state with the
/// node. A library from npm needs Node.js in the build. Each open page polls every node: every 2 s with up to 8 nodes, every 12 s with 50.
/// Nodes sample their traffic even if nobody looks. Only <c>gossip dev</c> can inject faults, through a file.
/// </remarks>
internal static class DashboardEndpoints
{
    private const string Policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";

    public static void MapDashboard(this IEndpointRouteBuilder routes) =>
        routes.MapRead("/dashboard/{file?}", Serve).Needs(Access.Observe).DisableHttpMetrics().ExcludeFromDescription();

    /// <summary>Whether a request belongs to the parts of the API that the page uses.</summary>
    /// <param name="method">The HTTP method.</param>
    /// <param name="target">Path and query, still percent-encoded.</param>
    public static bool Uses(string method, string target) => (method, target.Split('?', '#')[0].Split('/', StringSplitOptions.RemoveEmptyEntries)) is
        ("GET" or "HEAD", ["dashboard" or "types", ..] or ["search"] or ["cluster", "overview" or "ring" or "top", ..])
        or ("POST", ["types", _, "buckets", _, "datatypes", _])
        or ("DELETE", ["types", _, "buckets", _, "devices"])
        or ("POST" or "PUT", ["cluster", "members", _, "leave" or "join" or "weight"] or ["commands", "health", "doctor"]);

    private static IResult Serve(string? file, HttpContext http)
    {
        // All addresses in the page are relative, so that it works behind any path prefix.
        if (file is null && http.Request.Path.Value!.EndsWith('/')) return Results.Redirect("../dashboard");
        var bytes = file == "operations.js" ? OperationsModule() : ReadResource(file ?? "index.html");
        if (bytes is null || file == "index.html") return Results.NotFound();
        var headers = http.Response.Headers;
        (headers.ContentSecurityPolicy, headers.XContentTypeOptions, headers.CacheControl) = (Policy, "nosniff", "no-cache");
        var type = Path.GetExtension(file) switch
        {
            ".js" => "text/javascript",
            ".css" => "text/css",
            ".svg" => "image/svg+xml",
            _ => "text/html",
        };
        return new Answer(StatusCodes.Status200OK, $"{type}; charset=utf-8", bytes);
    }

    private static byte[] OperationsModule()
    {
        var forms = TypeJson.All.ToDictionary(type => type.Name, type => type.Form, StringComparer.Ordinal);
        return [.. "export default "u8, .. Answer.Serialize(forms)];
    }

    private static byte[]? ReadResource(string file)
    {
        using var content = typeof(DashboardEndpoints).Assembly.GetManifestResourceStream($"dashboard/{file}");
        if (content is null) return null;

        var bytes = new byte[content.Length];
        content.ReadExactly(bytes);
        return bytes;
    }
}
