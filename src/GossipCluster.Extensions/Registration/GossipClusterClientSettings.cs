using System.Data.Common;
using GossipCluster.Client;

namespace GossipCluster.Extensions;

/// <summary>The settings of a client. They come from the configuration section <c>Aspire:GossipCluster:Client</c>, and from its subsection with the name of the connection.</summary>
public sealed class GossipClusterClientSettings
{
    /// <summary>The nodes and the token. The token is sent only to these nodes.</summary>
    /// <value><c>Nodes=https://n1:8098,https://n2:8098;Token=gct_…</c>, or only the addresses.</value>
    public string? ConnectionString { get; set; }

    /// <inheritdoc cref="GossipClusterClientOptions.RequestTimeout"/>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>True to add no health check.</summary>
    public bool DisableHealthChecks { get; set; }

    /// <summary>True to not add the client's traces to OpenTelemetry.</summary>
    public bool DisableTracing { get; set; }

    /// <summary>True to not add the client's metrics to OpenTelemetry.</summary>
    public bool DisableMetrics { get; set; }

    internal GossipClusterClientOptions ToOptions(string name)
    {
        // The message does not show the connection string, because it contains the token.
        InvalidOperationException Invalid() => new($"Set ConnectionStrings:{name} to a value such as Nodes=https://n1:8098,https://n2:8098;Token=gct_... The token is optional.");

        var text = ConnectionString?.Trim() ?? string.Empty;
        var parts = new DbConnectionStringBuilder();
        try
        {
            parts.ConnectionString = text.StartsWith("http", StringComparison.OrdinalIgnoreCase) ? $"Nodes={text}" : text;
        }
        catch (ArgumentException)
        {
            throw Invalid();
        }

        var hasToken = parts.TryGetValue("Token", out var token);
        if (!parts.TryGetValue("Nodes", out var nodes) || parts.Count != (hasToken ? 2 : 1)) throw Invalid();
        return new GossipClusterClientOptions
        {
            Nodes = [.. ((string)nodes).Split(',').Select(node => Uri.TryCreate(node, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" ? url : throw Invalid())],
            Token = (string?)token,
            RequestTimeout = RequestTimeout,
        };
    }
}
