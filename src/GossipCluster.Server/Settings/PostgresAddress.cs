using Npgsql;

namespace GossipCluster.Node.Settings;

/// <summary>Reads the address of a PostgreSQL database: a connection string of Npgsql, or a URL as in libpq.</summary>
internal static class PostgresAddress
{
    private const string Forms = "Write Host=HOST;Database=NAME;Username=USER;Password=PASSWORD or postgres://USER:PASSWORD@HOST/NAME.";

    /// <summary>The parameters of libpq that mean the same in Npgsql, with their names there and their values, if these are few.</summary>
    private static readonly Dictionary<string, (string Keyword, string[]? Values)> Parameters = new(StringComparer.Ordinal)
    {
        ["host"] = ("Host", null),
        ["port"] = ("Port", null),
        ["dbname"] = ("Database", null),
        ["user"] = ("Username", null),
        ["password"] = ("Password", null),
        ["passfile"] = ("Passfile", null),
        ["connect_timeout"] = ("Timeout", null),
        ["client_encoding"] = ("Client Encoding", ["UTF8"]),
        ["options"] = ("Options", null),
        ["application_name"] = ("Application Name", null),
        ["channel_binding"] = ("Channel Binding", ["disable", "prefer", "require"]),
        ["require_auth"] = ("Require Auth", ["password", "md5", "gss", "sspi", "scram-sha-256", "none"]),
        ["gssencmode"] = ("GSS Encryption Mode", ["disable", "prefer", "require"]),
        ["krbsrvname"] = ("Kerberos Service Name", null),
        ["sslmode"] = ("SSL Mode", ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"]),
        ["sslnegotiation"] = ("SSL Negotiation", ["postgres", "direct"]),
        ["sslrootcert"] = ("Root Certificate", null),
        ["sslcert"] = ("SSL Certificate", null),
        ["sslkey"] = ("SSL Key", null),
        ["sslpassword"] = ("SSL Password", null),
        ["target_session_attrs"] = ("Target Session Attributes", ["any", "read-write", "primary"]),
    };

    /// <summary>Returns the connection string for Npgsql.</summary>
    /// <exception cref="FormatException">The text is not valid. The message shows no part of it that may be a password.</exception>
    public static string Parse(string text)
    {
        var parts = text.Split("://", 2);
        if (parts is [var scheme, var rest] && scheme.ToLowerInvariant() is "postgres" or "postgresql") return OfUrl(rest);
        try
        {
            // A host with '=' comes from the form of libpq that separates its parameters by spaces.
            var settings = new NpgsqlConnectionStringBuilder(text);
            if (string.IsNullOrEmpty(settings.Host) || settings.Host.Contains('=', StringComparison.Ordinal)) throw NoHost();
            if (settings is not { SslMode: SslMode.Require, RootCertificate.Length: > 0 }) return text;

            // Npgsql would ignore the authority, and accept any server.
            settings.SslMode = SslMode.VerifyCA;
            return settings.ConnectionString;
        }
        catch (Exception wrong) when (wrong is ArgumentException or KeyNotFoundException)
        {
            throw new FormatException($"has a keyword or a value that Npgsql does not accept. {Forms}", wrong);
        }
    }

    private static string OfUrl(string url)
    {
        var given = ParametersOf(url);
        ApplyAuthority(given);
        var settings = new NpgsqlConnectionStringBuilder();
        foreach (var (name, value) in given) Set(settings, name, value);
        return string.IsNullOrEmpty(settings.Host) ? throw NoHost() : settings.ConnectionString;
    }

    // System.Uri accepts neither several hosts nor an empty one.
    private static OrderedDictionary<string, string> ParametersOf(string url)
    {
        var (address, query) = Split(url, '?');
        var (authority, database) = Split(address, '/');
        var at = authority.LastIndexOf('@');
        var (user, password) = Split(authority[..Math.Max(0, at)], ':');
        if (at < 0 && url.Contains('@', StringComparison.Ordinal) && authority.Contains(':', StringComparison.Ordinal))
            throw new FormatException("has '/' or '?' before its '@'. In a password, write them as %2F and %3F.");

        var given = new OrderedDictionary<string, string>(StringComparer.Ordinal);
        (string Name, string Value)[] own = [("host", authority[(at + 1)..]), ("user", user), ("password", password), ("dbname", database)];
        foreach (var (name, escaped) in own.Concat(query.Split('&', StringSplitOptions.RemoveEmptyEntries).Select(PairOf)))
        {
            if ((name, escaped) is ("ssl", "true")) given["sslmode"] = "require";
            else if (escaped.Length > 0) given[name] = Uri.UnescapeDataString(escaped);
        }

        return given;
    }

    private static (string, string) PairOf(string parameter) => parameter.Contains('=', StringComparison.Ordinal)
        ? Split(parameter, '=')
        : throw new FormatException("has a parameter without '='. In a value, write '&' as %26.");

    /// <summary>Unlike Npgsql, libpq checks the server whenever it knows an authority, and trusts the machine's only if told so.</summary>
    private static void ApplyAuthority(OrderedDictionary<string, string> given)
    {
        var mode = given.GetValueOrDefault("sslmode");
        var authority = given.GetValueOrDefault("sslrootcert") ?? DefaultAuthority();
        if (authority == "system")
        {
            if (mode is not (null or "verify-full")) throw new FormatException("has sslrootcert=system, which needs sslmode=verify-full.");
            given.Remove("sslrootcert");
            given["sslmode"] = "verify-full";
        }
        else if (mode == "require" && authority is not null)
        {
            given["sslmode"] = "verify-ca";
        }
        else if (mode == "verify-ca" && authority is null)
        {
            throw new FormatException("has sslmode=verify-ca without sslrootcert. Name the file of the authority, or use verify-full.");
        }
    }

    /// <summary>Npgsql looks in the same two places.</summary>
    private static string? DefaultAuthority()
    {
        if (Environment.GetEnvironmentVariable("PGSSLROOTCERT") is { Length: > 0 } named) return named;
        var file = OperatingSystem.IsWindows()
            ? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.ApplicationData), "postgresql", "root.crt")
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".postgresql", "root.crt");
        return File.Exists(file) ? file : null;
    }

    private static void Set(NpgsqlConnectionStringBuilder settings, string name, string value)
    {
        if (!Parameters.TryGetValue(name, out var known))
        {
            throw new FormatException($"has the parameter '{name}', which a URL cannot have here. It can have "
                + $"{string.Join(", ", Parameters.Keys)}. For the settings of Npgsql, write Host=HOST;Database=NAME;...");
        }

        if (known.Values?.Contains(value, StringComparer.OrdinalIgnoreCase) == false)
            throw new FormatException($"has the parameter '{name}', which must be one of {string.Join(", ", known.Values)}.");
        try
        {
            settings[known.Keyword] = InWordsOfNpgsql(name, value);
        }
        catch (Exception wrong) when (wrong is ArgumentException or KeyNotFoundException or FormatException or OverflowException)
        {
            throw new FormatException($"has the parameter '{name}', and Npgsql does not accept its value.", wrong);
        }
    }

    private static string InWordsOfNpgsql(string name, string value) => (name, value.ToLowerInvariant()) switch
    {
        ("sslmode", _) => value.Replace("-", null, StringComparison.Ordinal),
        ("require_auth", "scram-sha-256") => "ScramSHA256",
        ("require_auth", "password") => "Password",
        ("require_auth", "none") => "None",
        ("require_auth", _) => value.ToUpperInvariant(),
        _ => value,
    };

    private static (string, string) Split(string text, char sign) =>
        text.Split(sign, 2) is [var head, var tail] ? (head, tail) : (text, "");

    private static FormatException NoHost() => new($"names no host. {Forms}");
}
