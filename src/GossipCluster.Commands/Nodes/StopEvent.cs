using System.Globalization;
using System.Runtime.Versioning;

namespace GossipCluster.Commands.Nodes;

/// <summary>Windows has no SIGTERM. There, the parent of a node sets this event to stop the node in order.</summary>
[SupportedOSPlatform("windows")]
public static class StopEvent
{
    /// <summary>Opens the event of a process. Either side creates it, so a request also reaches a node that is still starting.</summary>
    public static EventWaitHandle Of(int processId) =>
        new(initialState: false, EventResetMode.ManualReset, string.Create(CultureInfo.InvariantCulture, $"gossip-stop-{processId}"));
}
