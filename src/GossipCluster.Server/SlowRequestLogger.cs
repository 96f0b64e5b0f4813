using GossipCluster.Actors.Profiling;
using GossipCluster.Commands;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Node.Security;
using GossipCluster.Node.Telemetry;

namespace GossipCluster.Node;

/// <summary>Names the slowest requests in the log, at most one a minute for each cause.</summary>
internal sealed partial class SlowRequestLogger(string node, ILogger log)
{
    private const int LoggedMsMin = 1000;

    private readonly RareWarning[] _byCause = [.. Enum.GetValues<TimeUse>().Select(_ => new RareWarning())];

    public void Note(SlowRequest request)
    {
        if (request.Times.Total < LoggedMsMin || !_byCause[(int)request.Kind].IsDue()) return;

        // A name can be a secret, such as the id of a session. It helps nobody if the request has only waited.
        var entry = SlowEntries.Named(node, request);
        if (request.Kind != TimeUse.Run) entry = entry with { Key = null };

        var key = Printable.Line(entry.Place()) + (entry is { SeveralKeys: true, Key: not null } ? " and other keys" : null);
        var client = Printable.Line(entry.Sender());
        var parts = entry.Ms.ToString();
        SaySlow(log, entry.Command, key, client, (long)entry.Ms.Total, parts);
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Slow request: {Command} {Key} from {Client} took {Ms} ms ({Parts}). To see others: gossip top")]
    private static partial void SaySlow(ILogger log, string command, string key, string client, long ms, string parts);
}
