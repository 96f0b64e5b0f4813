using System.Net;
using GossipCluster.Actors.Configuration;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Node.Settings;

/// <summary>Validates the options and returns one message for each error. The messages use the names of the command line.</summary>
internal static class NodeOptionsRules
{
    public static IEnumerable<string> ErrorsOf(NodeOptions options)
    {
        if (options.Name.Length == 0) yield return "--name is required. Each node needs its own name, which stays the same when the node restarts.";
        else if (!NodeName.TryParse(options.Name, out _)) yield return $"--name '{options.Name}' is not a valid node name: {NodeName.Rule}";

        if (HttpErrorOf(options) is { } httpError) yield return httpError;
        if (options.Redis.Length > 0 && RedisErrorOf(options, "--redis", options.Redis) is { } redisError) yield return redisError;
        if (options.RedisAtomic.Length > 0 && AtomicRedisErrorOf(options) is { } atomicError) yield return atomicError;
        foreach (var error in RemoteErrorsOf(options)) yield return error;

        foreach (var seed in options.Seeds)
        {
            if (!HostPort.TryParse(seed, out var address) || address.Port == 0) yield return $"--seeds: '{seed}' is not a valid address. Write HOST:PORT, separated by commas.";
        }

        var seedCount = options.Seeds.Distinct(StringComparer.OrdinalIgnoreCase).Count();
        if (options.SeedsToForm > Math.Max(1, seedCount))
            yield return $"--seeds-to-form is {options.SeedsToForm}, but --seeds names only {seedCount}. No cluster could ever form.";

        if (options.Data.Length == 0) yield return "--data must not be empty.";
        if (options.Data.Contains("://", StringComparison.Ordinal) && options.Data[0] is not ('.' or '/'))
            yield return "--data must be a directory on this machine, not a URL. For PostgreSQL, set storage-connection-string.";
        if (!GossipHocon.Profiles.Contains(options.Profile, StringComparer.Ordinal))
            yield return $"--profile must be local, lan, wan or large, not '{options.Profile}'.";
        if (!ClusterIdentity.IsName(options.ClusterName)) yield return $"--cluster-name '{options.ClusterName}' is not a valid cluster name: {ClusterIdentity.Rule}";
        if (SecretErrorOf(options) is { } secretError) yield return secretError;
        if (!Ring.TryCreate([new RingMember(NodeName.Of("n"), Zone: options.Zone)], 1, 0, out _, out var error1) && error1 is RingError.MalformedZone)
            yield return $"--zone '{options.Zone}' is not valid. A zone has at most {RingMember.ZoneLengthMax} characters from A-Z a-z 0-9 . _ - / and :.";
        if (!Ring.TryCreate([new RingMember(NodeName.Of("n"), Region: options.Region)], 1, 0, out _, out _))
        {
            yield return $"--region '{options.Region}' is not valid. "
                + $"A region has at most {RingMember.ZoneLengthMax} characters from A-Z a-z 0-9 . _ - and :.";
        }

        if (!IsRemovalTime(options.RemoveDeadAfter))
        {
            yield return $"--remove-dead-after '{options.RemoveDeadAfter}' is not valid: "
                + "it must be off, or a duration of 5 s to 30 days such as 15m.";
        }

        if (options.StorageProvider is not ("sqlite" or "postgresql")) yield return $"--storage-provider must be sqlite or postgresql, not '{options.StorageProvider}'.";
        else if (options.StorageProvider == "postgresql" && options.StorageConnectionString.Length == 0)
            yield return "GOSSIPCLUSTER__STORAGE_CONNECTION_STRING is required for PostgreSQL.";
        else if (options.StorageProvider == "postgresql" && DatabaseErrorOf(options) is { } databaseError) yield return databaseError;

        if (options.LogFormat is not (Logging.LineFormatter.Format or Logging.JsonFormatter.Format))
            yield return $"--log-format must be {Logging.LineFormatter.Format} or {Logging.JsonFormatter.Format}, not '{options.LogFormat}'.";
    }

    private static bool IsRemovalTime(string text) =>
        HoconValues.SwitchOf(text) == false
        || (HoconValues.DurationOf(text) is { } time && time >= TimeSpan.FromSeconds(5) && time <= TimeSpan.FromDays(30));

    private static string? DatabaseErrorOf(NodeOptions options)
    {
        try
        {
            PostgresAddress.Parse(options.StorageConnectionString);
            return null;
        }
        catch (FormatException wrong)
        {
            return $"GOSSIPCLUSTER__STORAGE_CONNECTION_STRING {wrong.Message}";
        }
    }

    private static string? PlainErrorOf(NodeOptions options, Uri http) => http.Scheme == "http" && !IsLoopback(http.DnsSafeHost) && !options.HttpPlain && !options.Open
        ? $"Other machines can reach {options.Http}, where tokens and data are not encrypted. Set --http https://HOST:PORT with --http-certificate and --http-key. If a proxy encrypts the connections: GOSSIPCLUSTER__HTTP_PLAIN=on."
        : null;

    private static string? AtomicRedisErrorOf(NodeOptions options) =>
        options.Redis.Length == 0 || options.Redis == options.RedisAtomic
            ? "--redis-atomic is a second port for Redis clients. It needs --redis with another port."
            : RedisErrorOf(options, "--redis-atomic", options.RedisAtomic);

    private static string? RedisErrorOf(NodeOptions options, string flag, string text) =>
        !IPEndPoint.TryParse(text, out var address) || address.Port == 0
            ? $"{flag} '{text}' is not a valid address. Write IP:PORT, such as 127.0.0.1:6379."
        : IPAddress.IsLoopback(address.Address) || options.HttpCertificate.Length > 0 || options.HttpPlain || options.Open ? null
        : $"Other machines can reach {flag} {text}, where tokens and data are not encrypted. "
            + "Turn on HTTPS: its certificate also serves Redis clients. "
            + "If a proxy encrypts the connections: GOSSIPCLUSTER__HTTP_PLAIN=on.";

    private static string? SecretErrorOf(NodeOptions options)
    {
        if (options.ClusterSecret.Length > 0)
        {
            return Commands.Security.ClusterSecret.TryParse(options.ClusterSecret) is null
                ? "GOSSIPCLUSTER__CLUSTER_SECRET is not a secret that 'gossip secret' created. Nothing else is accepted, because people choose secrets that others can guess."
                : null;
        }

        return !options.Open && AddressForOthers(options) is { } address
            ? $"Other machines can reach this node at {address}, so it needs a secret. Create one with 'gossip secret', and set GOSSIPCLUSTER__CLUSTER_SECRET to it on every node. To let everybody in: GOSSIPCLUSTER__OPEN=on."
            : null;
    }

    /// <summary>An address on which the node listens and that is not a loopback address; null if there is none.</summary>
    private static string? AddressForOthers(NodeOptions options)
    {
        var listens = options.RemoteBind.Length == 0 ? options.Remote : options.RemoteBind;
        var host = HostPort.TryParse(listens, out var address) ? address.Host : listens;
        if (!IsLoopback(host)) return listens;
        foreach (var text in new[] { options.Redis, options.RedisAtomic })
        {
            if (IPEndPoint.TryParse(text, out var redis) && !IPAddress.IsLoopback(redis.Address)) return text;
        }

        return Uri.TryCreate(options.Http, UriKind.Absolute, out var http) && !IsLoopback(http.DnsSafeHost) ? options.Http : null;
    }

    private static bool IsLoopback(string host) =>
        IPAddress.TryParse(host, out var ip) ? IPAddress.IsLoopback(ip) : host.Equals("localhost", StringComparison.OrdinalIgnoreCase);

    private static string? HttpErrorOf(NodeOptions options)
    {
        // Only scheme, host and port are allowed. Anything else would be sent to other nodes or ignored.
        if (!Uri.TryCreate(options.Http, UriKind.Absolute, out var http) || http.Scheme is not ("http" or "https") || http.UserInfo.Length + http.Fragment.Length > 0 || http.PathAndQuery != "/")
            return $"--http '{options.Http}' is not a valid address. Write http://HOST:PORT or https://HOST:PORT.";
        if (http.Scheme == "https" && (options.HttpCertificate.Length == 0 || options.HttpKey.Length == 0)) return "--http with https needs --http-certificate and --http-key, two PEM files.";
        if (http.Scheme == "http" && options.HttpCertificate.Length + options.HttpKey.Length > 0) return "--http-certificate and --http-key are for HTTPS. Write --http https://HOST:PORT.";
        if (PlainErrorOf(options, http) is { } plain) return plain;
        return HostPort.TryParse(options.Remote, out var remote) && remote.Port == http.Port && remote.Port != 0 && options.RemoteBind.Length == 0 && remote.Host == http.Host
            ? $"--http and --remote are both {remote}. They need different ports."
            : null;
    }

    private static IEnumerable<string> RemoteErrorsOf(NodeOptions options)
    {
        if (!HostPort.TryParse(options.Remote, out var remote)) yield return $"--remote '{options.Remote}' is not a valid address. Write HOST:PORT.";
        else if (IPAddress.TryParse(remote.Host, out var ip) && (ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any)))
            yield return $"--remote '{options.Remote}' is not an address that other nodes can reach. Set one that they can, and set --remote-bind {remote.Host} to listen on all addresses.";

        if (options.RemoteBind.Length > 0 && !HostPort.TryParse(options.RemoteBind, out _) && Uri.CheckHostName(options.RemoteBind) == UriHostNameType.Unknown)
            yield return $"--remote-bind '{options.RemoteBind}' is not a valid address. Write HOST or HOST:PORT.";
    }
}
