using GossipCluster.Commands;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>The query parameter <c>wait</c>: answer when something has finished, or after this time.</summary>
internal static class Wait
{
    private static readonly TimeSpan Max = TimeSpan.FromMinutes(10);

    /// <summary>Parses a duration such as 500ms, 30s or 2m. Longer than 10 minutes means 10 minutes; without the parameter, it is zero.</summary>
    public static Refusal? Parse(string? text, out TimeSpan wait)
    {
        wait = TimeSpan.Zero;
        if (text is not null && !Durations.TryParse(text, out wait)) return Refusal.BadParameter("wait query parameter must be a duration such as 500ms, 30s or 2m");
        if (wait > Max) wait = Max;
        return null;
    }
}
