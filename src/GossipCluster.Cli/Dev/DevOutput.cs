using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Cli.Palettes;

namespace GossipCluster.Cli.Dev;

/// <summary>The output of <c>gossip dev</c>: text, or JSON with one event on each line.</summary>
internal sealed class DevOutput(OutputFormat format)
{
    private static readonly JsonSerializerOptions Json = new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    private string _progress = string.Empty;

    /// <summary>The address of the dashboard.</summary>
    public string? Dashboard { get; set; }

    /// <summary>Reports an event, and the status of all nodes.</summary>
    /// <param name="name">Identifies the event for programs.</param>
    /// <param name="text">The event for people.</param>
    /// <param name="nodes">The nodes.</param>
    /// <param name="node">The name of the node that the event is about; null if it is about all.</param>
    public void Event(string name, string text, IReadOnlyList<DevNode> nodes, string? node = null)
    {
        if (format == OutputFormat.Json)
        {
            var states = nodes.Select(one => new { name = one.Name, url = one.Url, pid = one.Process.Id, status = one.Status, log = one.Process.LogFile });
            Console.WriteLine(JsonSerializer.Serialize(new { @event = name, node, text, dashboard = Dashboard, nodes = states }, Json));
            return;
        }

        Console.WriteLine(text);
        new ConsoleOutput().Table(["node", "URL", "pid", "status"], [.. nodes.Select(one => (string[])[one.Name, one.Url, $"{one.Process.Id}", one.Status])]);
    }

    /// <summary>Writes text that only people need.</summary>
    public void Text(string text)
    {
        if (format == OutputFormat.Text) Console.WriteLine(text);
    }

    /// <summary>Writes the progress of a start if it has changed.</summary>
    public void Progress(string text)
    {
        if (text != _progress) Text(_progress = text);
    }
}
