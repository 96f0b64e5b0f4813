using System.Data.Common;
using System.Globalization;
using GossipCluster.Client;
using Microsoft.Extensions.Configuration;

namespace GossipCluster.Extensions;

/// <summary>The settings of a client. They come from the configuration section <c>Aspire:GossipCluster:Client</c>, and from its subsection with the name of the connection.</summary>
public sealed class GossipClusterClientSettings
{
    private const string TimeoutRule =
        "must be more than zero and less than a day. Write ten seconds as 00:00:10, because a number alone means days.";

    private static readonly string[] Switches = [nameof(DisableHealthChecks), nameof(DisableTracing), nameof(DisableMetrics)];
    private static readonly string[] Modes = Enum.GetNames<EditMode>();

    /// <summary>The nodes and the token. The token is sent only to these nodes.</summary>
    /// <value><c>Nodes=https://n1:8098,https://n2:8098;Token=gct_…</c>, or only the addresses.</value>
    public string? ConnectionString { get; set; }

    /// <inheritdoc cref="GossipClusterClientOptions.RequestTimeout"/>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <inheritdoc cref="GossipClusterClientOptions.EditMode"/>
    public EditMode EditMode { get; set; }

    /// <summary>True to add no health check.</summary>
    public bool DisableHealthChecks { get; set; }

    /// <summary>True to not add the client's traces to OpenTelemetry.</summary>
    public bool DisableTracing { get; set; }

    /// <summary>True to not add the client's metrics to OpenTelemetry.</summary>
    public bool DisableMetrics { get; set; }

    /// <summary>Checks the values first, because the binder ignores unknown names and does not say what it expects.</summary>
    internal void Read(IConfigurationSection section)
    {
        foreach (var setting in section.GetChildren().Where(child => !string.IsNullOrEmpty(child.Value)))
        {
            if (ErrorOf(setting.Key, setting.Value!) is { } error) throw new InvalidOperationException($"{setting.Path} {error}");
        }

        section.Bind(this);
    }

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
        if (((string?)token).AsSpan().ContainsAnyExceptInRange('!', '~')) throw Invalid();
        if (!IsTimeout(RequestTimeout)) throw new InvalidOperationException($"RequestTimeout of the client {name} {TimeoutRule}");
        return new GossipClusterClientOptions
        {
            Nodes = [.. ((string)nodes).Split(',').Select(node => Uri.TryCreate(node, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" ? url : throw Invalid())],
            Token = (string?)token,
            RequestTimeout = RequestTimeout,
            EditMode = EditMode,
        };
    }

    private static string? ErrorOf(string name, string value)
    {
        bool Is(string known) => name.Equals(known, StringComparison.OrdinalIgnoreCase);
        if (Is(nameof(ConnectionString))) return null;
        if (Switches.Any(Is)) return bool.TryParse(value, out _) ? null : "must be true or false.";
        if (Is(nameof(EditMode)))
            return Modes.Contains(value, StringComparer.OrdinalIgnoreCase) ? null : $"must be one of {string.Join(", ", Modes)}.";
        if (!Is(nameof(RequestTimeout))) return $"is not one of ConnectionString, RequestTimeout, EditMode, {string.Join(", ", Switches)}.";
        return TimeSpan.TryParse(value, CultureInfo.InvariantCulture, out var time) && IsTimeout(time) ? null : TimeoutRule;
    }

    private static bool IsTimeout(TimeSpan time) => time == Timeout.InfiniteTimeSpan || (time > TimeSpan.Zero && time.Days == 0);
}
