using System.CommandLine;

namespace GossipCluster.Cli.Palettes;

/// <summary>The format of the output.</summary>
internal enum OutputFormat
{
    /// <summary>Text for people. It may change with any version.</summary>
    Text,

    /// <summary>JSON for programs. It is documented in docs/operate/cli.md, and new versions only add members.</summary>
    Json,
}

/// <summary>The option <c>--output</c>, which every command has.</summary>
internal static class OutputFormats
{
    public static Option<string> Option(string description) =>
        new Option<string>("--output") { Description = description, DefaultValueFactory = _ => "text" }.AcceptOnlyFromAmong("text", "json");

    public static OutputFormat Of(string? text) => text == "json" ? OutputFormat.Json : OutputFormat.Text;
}
