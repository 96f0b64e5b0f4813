using System.Text;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis.Tracking;

/// <summary>The options of one CLIENT TRACKING. The errors and their order are those of Redis.</summary>
internal sealed class TrackingOptions
{
    /// <summary>For one client. Each is compared with all others.</summary>
    public const int PrefixesMax = 100;

    private const string TurnOffFirst = "before disabling tracking for this client, and then re-enabling it with a different mode.";

    /// <summary>The id of the connection that gets the invalidations; 0 if the client gets them itself.</summary>
    public long Redirect { get; private set; }

    public bool Broadcasts { get; private set; }

    public bool OptsIn { get; private set; }

    public bool OptsOut { get; private set; }

    public bool IgnoresOwnWrites { get; private set; }

    /// <summary>With one character for each byte.</summary>
    public List<string> Prefixes { get; } = [];

    public static TrackingOptions Read(RedisConnection client, Arguments args)
    {
        var options = new TrackingOptions();
        while (args.Left > 0)
        {
            switch (args.NextWord())
            {
                case "REDIRECT" when args.Left > 0: options.ReadRedirect(client, args); break;
                case "PREFIX": options.AddPrefix(args.Next()); break;
                case "BCAST": options.Broadcasts = true; break;
                case "OPTIN": options.OptsIn = true; break;
                case "OPTOUT": options.OptsOut = true; break;
                case "NOLOOP": options.IgnoresOwnWrites = true; break;
                default: throw RedisCommandException.Syntax;
            }
        }

        return options;
    }

    /// <summary>Throws unless tracking can be turned on with these options, or go on with them.</summary>
    public void Check(TrackingOptions? before, IReadOnlyCollection<string> prefixesBefore)
    {
        Refuse(Prefixes.Count > 0 && !Broadcasts, "PREFIX option requires BCAST mode to be enabled");
        Refuse(before is not null && before.Broadcasts != Broadcasts, $"You can't switch BCAST mode on/off {TurnOffFirst}");
        Refuse(Broadcasts && (OptsIn || OptsOut), "OPTIN and OPTOUT are not compatible with BCAST");
        Refuse(OptsIn && OptsOut, "You can't specify both OPTIN mode and OPTOUT mode");
        var switches = (OptsIn && before is { OptsOut: true }) || (OptsOut && before is { OptsIn: true });
        Refuse(switches, $"You can't switch OPTIN/OPTOUT mode {TurnOffFirst}");

        foreach (var (place, prefix) in Prefixes.Index())
        {
            RefuseOverlap(prefix, prefixesBefore, "an existing");
            RefuseOverlap(prefix, Prefixes.Skip(place + 1), "another provided");
        }

        RedisLimits.Check(prefixesBefore.Count + Prefixes.Count, PrefixesMax, "tracked prefixes");
    }

    private static void Refuse(bool isWrong, string error)
    {
        if (isWrong) throw new RedisCommandException($"ERR {error}");
    }

    private static void RefuseOverlap(string prefix, IEnumerable<string> others, string which)
    {
        if (others.FirstOrDefault(Overlaps) is not { } found) return;

        throw new RedisCommandException(
            $"ERR Prefix '{TextOf(prefix)}' overlaps with {which} prefix '{TextOf(found)}'. "
            + "Prefixes for a single client must not overlap.");

        bool Overlaps(string other) =>
            other.StartsWith(prefix, StringComparison.Ordinal) || prefix.StartsWith(other, StringComparison.Ordinal);

        static string TextOf(string bytes) => Arguments.TextOf(Encoding.Latin1.GetBytes(bytes));
    }

    private void AddPrefix(ReadOnlyMemory<byte> prefix)
    {
        RedisLimits.Check(Prefixes.Count + 1, PrefixesMax, "tracked prefixes");
        RedisLimits.Check(prefix.Length, RedisLimits.NameBytesMax, "bytes in a name");
        Prefixes.Add(Encoding.Latin1.GetString(prefix.Span));
    }

    private void ReadRedirect(RedisConnection client, Arguments args)
    {
        Refuse(Redirect != 0, "A client can only redirect to a single other client");
        Redirect = args.NextInteger();

        var target = client.Server.Clients.GetValueOrDefault(Redirect);
        var remedy = RedisStatistics.MayBeId(Redirect) ? " on this node. Open both connections to one node, or use RESP3." : string.Empty;
        Refuse(target is null, $"The client ID you want redirect to does not exist{remedy}");
        if (!InvalidationSender.MayRedirect(client, target!))
            throw new RedisCommandException("NOPERM REDIRECT needs a connection that has sent the same access token.");
    }
}
