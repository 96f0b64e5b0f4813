using System.Globalization;
using GossipCluster.Actors.Profiling;
using GossipCluster.Commands.Top;

namespace GossipCluster.Node.Telemetry;

/// <summary>Turns the slow requests of a node into what operators see.</summary>
internal static class SlowEntries
{
    /// <summary>Without anything that clients have chosen.</summary>
    public static SlowEntry Anonymous(string node, SlowRequest request)
    {
        var times = request.Times;
        return new SlowEntry(node, request.Command, new TimeSplit(times.Queue, times.Run, times.Disk, times.Peers, times.Vote).Rounded())
        {
            Commands = request.Commands,
            SeveralKeys = request.HasSeveralKeys,
            ForwardedBy = request.Origin,
            Call = request.Call == 0 ? null : request.Call.ToString("x", CultureInfo.InvariantCulture),
            Sliced = request.IsSliced,
        };
    }

    public static SlowEntry Named(string node, SlowRequest request) => Anonymous(node, request) with
    {
        Type = request.Key.Type,
        Bucket = request.Key.Bucket,
        Key = request.Key.Name is { Length: > 0 } name ? name : null,
        ScriptSha1 = request.Script?.Sha1,
        ScriptStart = request.Script?.Start.ReplaceLineEndings(" ").Trim(),
        Client = request.ClientAddress,
        ClientName = request.ClientName.Length > 0 ? request.ClientName : null,
    };
}
