using System.Globalization;
using System.Net.Http.Headers;

namespace GossipCluster.Client;

/// <summary>Options of a read. Anything that is not set uses the default of the bucket.</summary>
public sealed record ReadOptions
{
    internal static readonly ReadOptions None = new();

    /// <summary>How many replicas must answer, fallbacks included.</summary>
    public Quorum R { get; init; }

    /// <summary>How many primaries must answer.</summary>
    public Quorum PR { get; init; }

    /// <summary>The context of an earlier answer for this key. The read returns a value at least as new, so a client reads its own writes from any node.</summary>
    public string? AtLeast { get; init; }

    /// <summary>False leaves the context out of the answer. A later remove needs it; a program that only displays the value does not.</summary>
    public bool IncludeContext { get; init; } = true;

    /// <summary>How long the server waits for replicas at most.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>True also asks a quorum in every other region. A read that decides asks only the home region.</summary>
    public bool AllRegions { get; init; }

    /// <summary>True makes the read linearizable: it sees every earlier decision. It needs a majority of the key's primaries.</summary>
    public bool Decides { get; init; }

    /// <summary>Receives the headers of the answer. As an option, it passes through the decorators of a client.</summary>
    internal Action<HttpResponseHeaders>? OnAnswer { get; init; }

    internal string Query() => QueryText.Of(
        ("r", Decides ? "decide" : R.Value), ("pr", PR.Value), ("timeout", Timeout), ("regions", AllRegions ? "all" : null),
        ("include_context", IncludeContext ? null : "false"));
}

/// <summary>Options of a write. Anything that is not set uses the default of the bucket.</summary>
public sealed record WriteOptions
{
    internal static readonly WriteOptions None = new();

    /// <summary>How many copies must be acknowledged, fallbacks included.</summary>
    public Quorum W { get; init; }

    /// <summary>How many copies must be on disk.</summary>
    public Quorum DW { get; init; }

    /// <summary>How many primaries must acknowledge the write.</summary>
    public Quorum PW { get; init; }

    /// <summary>The context of an earlier answer for this key. A remove then affects only what that answer showed, and no later change.</summary>
    public string? Context { get; init; }

    /// <summary>
    /// With the same key, a write takes effect once, however often it is sent. The client makes a key for each write and uses it for its own retries. Set it to repeat a write
    /// yourself, for example after a restart of your program.
    /// </summary>
    /// <value>A UUID of version 7 (<see cref="Guid.CreateVersion7()"/>), at most 5 minutes old. Bucket types can allow more.</value>
    public Guid? IdempotencyKey { get; init; }

    /// <summary>The time from now until the key expires, whatever it was before. Null leaves it as it is; <see cref="System.Threading.Timeout.InfiniteTimeSpan"/> means never.</summary>
    /// <value>Whole seconds.</value>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>Whether the answer contains the value right after the write.</summary>
    public bool ReturnBody { get; init; }

    /// <summary>How long the server waits for replicas at most.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>True also waits for a quorum in every other region, and false only in the own one.</summary>
    public bool? AllRegions { get; init; }

    /// <summary>True makes the write linearizable. It needs a majority of the key's primaries. A condition implies it.</summary>
    public bool Decides { get; init; }

    /// <summary>Writes only if the key still has this <see cref="Datum{T}.ETag"/>, or with <c>*</c> if it exists.</summary>
    /// <remarks>Otherwise the write throws, with <see cref="GossipClusterException.IsConditionFailed"/>.</remarks>
    public string? IfMatch { get; init; }

    /// <summary>Writes only if the key does not exist. Otherwise like <see cref="IfMatch"/>.</summary>
    public bool IfAbsent { get; init; }

    /// <summary>An older node would ignore a condition, but it refuses <c>w=decide</c>.</summary>
    internal string Query() => QueryText.Of(
        ("w", Decides || IfAbsent || IfMatch is not null ? "decide" : W.Value), ("dw", DW.Value), ("pw", PW.Value), ("timeout", Timeout),
        ("regions", AllRegions is { } isAll ? isAll ? "all" : "local" : null),
        ("returnbody", ReturnBody ? "true" : null), ("ttl", TimeToLive is { } time ? QueryText.SecondsOf(time) : null));
}

/// <summary>Builds query strings.</summary>
internal static class QueryText
{
    /// <summary>The parameters that have a value, as in <c>?a=b&amp;c=d</c>; empty if none has.</summary>
    public static string Of(params ReadOnlySpan<(string Name, object? Value)> parameters)
    {
        var text = string.Empty;
        foreach (var (name, value) in parameters)
        {
            if (value is not null) text = $"{text}{(text.Length == 0 ? '?' : '&')}{name}={Uri.EscapeDataString(TextOf(value))}";
        }

        return text;
    }

    /// <summary>A time to live in whole seconds, rounded up; 0 if the key does not expire.</summary>
    public static string SecondsOf(TimeSpan timeToLive) =>
        (timeToLive == Timeout.InfiniteTimeSpan ? 0 : Math.Max(1, Math.Ceiling(timeToLive.TotalSeconds))).ToString("0", CultureInfo.InvariantCulture);

    private static string TextOf(object value) => value is TimeSpan timeout ? timeout.TotalMilliseconds.ToString("0", CultureInfo.InvariantCulture) : value.ToString()!;
}
