using System.Text.Json;

namespace GossipCluster.Extensions.Devices;

/// <summary>The limits of a change, and the form of its errors.</summary>
internal static class StepChecks
{
    // A document has 32 levels. Around it are the list of operations, an operation, its edit, and a part of that.
    public const int DepthMax = 32 + 4;

    // A short step takes many times its size in memory. A node takes no more in one change either.
    public const int StepsMax = 100_000;

    // A mark keeps 256 bytes of a message, and the reason follows the name.
    private const int ShownNameLengthMax = 60;

    public static void Require(bool condition, string name, string complaint)
    {
        if (!condition) throw Malformed(name, complaint);
    }

    public static JsonException Malformed(string name, string complaint)
    {
        var shown = name.Length > ShownNameLengthMax ? $"{name[..ShownNameLengthMax]}…" : name;
        return new JsonException($"'{shown}' {complaint}.");
    }
}
