using System.Globalization;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Http.Messages;

/// <summary>The query parameters of reads and writes.</summary>
internal readonly record struct RequestParameters
{
    // A value of r and w, and not a parameter of its own: older nodes refuse unknown values, but ignore unknown parameters.
    private const string Decide = "decide";

    /// <summary>True for <c>r=decide</c>.</summary>
    public bool ReadsDecide { get; private init; }

    /// <summary>True for <c>w=decide</c>.</summary>
    public bool WritesDecide { get; private init; }

    /// <summary>The parameter regions; null if the request does not have it.</summary>
    public bool? InAllRegions { get; init; }

    /// <summary>The parameters r, pr, w, dw, pw, node_confirms, notfound_ok and basic_quorum.</summary>
    public QuorumParameters Quorums { get; private init; }

    /// <summary>The time limit.</summary>
    public TimeSpan Timeout { get; private init; }

    /// <summary>Whether the answer to a write contains the value.</summary>
    public bool ReturnBody { get; private init; }

    /// <summary>Whether the JSON of the answer contains the context.</summary>
    public bool IncludeContext { get; private init; }

    /// <summary>Whether the answer contains all concurrent values of a register.</summary>
    public bool AllVersions { get; private init; }

    /// <summary>The parameter <c>n_val</c>; null to use that of the bucket type.</summary>
    public int? N { get; private init; }

    /// <summary>Whether a read answers only after primaries with an old value are repaired.</summary>
    public bool AwaitRepair { get; private init; }

    /// <summary>The parameter <c>ttl</c>: after which time the key expires, counted from now. Null if there is none.</summary>
    public TimeSpan? TimeToLive { get; private init; }

    /// <summary>The parameter <c>context</c>; null or empty if there is none.</summary>
    public string? Context { get; private init; }

    /// <summary>Parses all parameters, whatever the method. An invalid parameter is an error even if the method does not use it.</summary>
    public static Refusal? Parse(HttpRequest request, HttpOptions options, out RequestParameters parameters)
    {
        parameters = new RequestParameters { Quorums = QuorumParameters.None, Timeout = options.TimeoutDefault, IncludeContext = true };
        if (!request.QueryString.HasValue) return null;

        var query = request.Query;
        List<QuorumError> badQuorums = [];
        var quorums = QuorumParameters.Parse(QuorumsIn(query), badQuorums);
        if (badQuorums.Count > 0) return Refusal.BadParameter(badQuorums[0].Sentence);

        var regions = query.First("regions");
        if (regions is not null && WaitsForRegions(regions) is null)
            return Refusal.BadParameter("regions query parameter must be local or all");

        string? error = null;
        parameters = new RequestParameters
        {
            InAllRegions = WaitsForRegions(regions),
            Quorums = quorums,
            ReadsDecide = query.First("r") == Decide,
            WritesDecide = query.First("w") == Decide,
            Timeout = query.First("timeout") is { } timeout ? ParseTimeout(timeout, options.TimeoutMax, ref error) : options.TimeoutDefault,
            ReturnBody = ParseBoolean(query, "returnbody", false, ref error),
            IncludeContext = ParseBoolean(query, "include_context", true, ref error),
            N = query.First("n_val") is { } n and not "default" ? ParseN(n, ref error) : null,
            AllVersions = query.First("value") == "multi",
            AwaitRepair = query.First("read_repair") == "blocking",
            Context = query.First("context"),
            TimeToLive = query.First("ttl") is { } ttl ? ParseTimeToLive(ttl, ref error) : null,
        };
        if (query.First("value") is not (null or "multi" or "single")) error ??= "value query parameter must be 'single' or 'multi'";
        if (query.First("read_repair") is not (null or "async" or "blocking")) error ??= "read_repair query parameter must be 'async' or 'blocking'";
        return error is null ? null : Refusal.BadParameter(error);
    }

    /// <summary>Computes the quorum of a read of this bucket.</summary>
    public Refusal? Resolve(BucketType type, BucketProperties properties, out ReadQuorum quorum)
    {
        quorum = default;
        if (RefuseN(type) is { } refusal) return refusal;
        List<QuorumError> errors = [];
        if (!ReadQuorum.TryResolve(N ?? type.N, Quorums, properties.Quorums, errors, out quorum)) return Refusal.BadParameter(errors[0].Sentence);
        quorum = quorum with { N = type.N, InAllRegions = InAllRegions == true };
        return null;
    }

    /// <summary>Computes the quorum of a write to this bucket.</summary>
    public Refusal? Resolve(BucketType type, BucketProperties properties, out WriteQuorum quorum)
    {
        quorum = default;
        if (RefuseN(type) is { } refusal) return refusal;
        List<QuorumError> errors = [];
        if (!WriteQuorum.TryResolve(N ?? type.N, Quorums, properties.Quorums, errors, out quorum)) return Refusal.BadParameter(errors[0].Sentence);

        // With a smaller n_val the request waits for fewer replicas, but the data is still stored on all replicas of the type.
        quorum = quorum with { N = type.N, InAllRegions = InAllRegions ?? type.Properties.WaitsForRegions };
        return null;
    }

    /// <summary>Reads the parameter or property <c>regions</c>; null if it has neither value.</summary>
    public static bool? WaitsForRegions(string? text) => text?.ToUpperInvariant() switch { "ALL" => true, "LOCAL" => false, _ => null };

    /// <summary>Whether a read of this bucket decides, or why it cannot.</summary>
    public Refusal? ResolveRead(BucketType type, BucketProperties properties, out bool decides)
    {
        decides = ReadsDecide || properties.DecidesAll;
        return decides && type.DataType == DataType.Limit ? Refusal.BadParameter("A limit does not decide. Read it with pr=all.") : null;
    }

    private static Func<string, string?> QuorumsIn(IQueryCollection query) =>
        name => query.First(name) is var value && value == Decide && name is "r" or "w" ? "quorum" : value;

    private Refusal? RefuseN(BucketType type) => N > type.N
        ? Refusal.BadParameter(string.Create(CultureInfo.InvariantCulture, $"n_val query parameter must not be larger than the bucket type's n value of {type.N}"))
        : null;

    /// <summary>Both 0 and longer times mean the longest time limit.</summary>
    private static TimeSpan ParseTimeout(string text, TimeSpan max, ref string? error)
    {
        if (!double.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds))
            error ??= $"timeout query parameter must be an integer greater than 0, {text} is invalid";
        return milliseconds > 0 && milliseconds < max.TotalMilliseconds ? TimeSpan.FromMilliseconds(milliseconds) : max;
    }

    private static bool ParseBoolean(IQueryCollection query, string name, bool standard, ref string? error)
    {
        if (query.First(name) is not { } text || text.Equals("default", StringComparison.OrdinalIgnoreCase)) return standard;
        if (!bool.TryParse(text, out var value)) error ??= $"{name} query parameter must be true or false";
        return value;
    }

    /// <summary>Converts seconds to a time; 0 means that the key does not expire. Null if the number is out of range.</summary>
    public static TimeSpan? TimeToLiveOf(int seconds) => seconds switch
    {
        0 => Core.Data.Types.TimeToLive.Never,
        > 0 and <= BucketProperties.TimeToLiveSecondsMax => TimeSpan.FromSeconds(seconds),
        _ => null,
    };

    private static TimeSpan? ParseTimeToLive(string text, ref string? error)
    {
        var timeToLive = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) ? TimeToLiveOf(seconds) : null;
        if (timeToLive is null) error ??= $"ttl query parameter must be a number of seconds from 0 to {BucketProperties.TimeToLiveSecondsMax}; 0 means that the key does not expire";
        return timeToLive;
    }

    private static int ParseN(string text, ref string? error)
    {
        if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) || n == 0) error ??= "n_val query parameter must be an integer greater than 0";
        return n;
    }
}

/// <summary>Reads query parameters as Riak does.</summary>
internal static class QueryExtensions
{
    /// <summary>The first value of a parameter; null if the request does not have it.</summary>
    public static string? First(this IQueryCollection query, string name) => query.TryGetValue(name, out var values) ? values[0] : null;
}
