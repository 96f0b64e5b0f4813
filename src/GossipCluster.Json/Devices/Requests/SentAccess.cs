using System.Globalization;

namespace GossipCluster.Json.Devices.Requests;

/// <summary>What the application and the node both know about <see cref="SyncRequest.Access"/>.</summary>
internal static class SentAccess
{
    public const int BytesMax = 64 << 10;
    public const int PartsMax = 16;
    public const string NeedsUpgrade = "Selections need version 0.6 on all nodes.";

    /// <summary>What the member takes in a request beside its value: the quoted name, a colon and a comma.</summary>
    public const int FrameBytes = 10;

    /// <summary>How each complaint about the member begins, also that of a node of 0.5, which does not know it.</summary>
    public const string Place = "At $.access";

    /// <summary>How the complaint about a missing index begins, so that the application can name the class.</summary>
    public static string PlaceOfRead(int position) => string.Create(CultureInfo.InvariantCulture, $"{Place}.reads[{position}]");
}
