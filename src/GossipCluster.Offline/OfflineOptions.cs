using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Client;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Storage;

namespace GossipCluster.Offline;

/// <summary>Settings of an <see cref="OfflineCopy"/>.</summary>
public sealed class OfflineOptions
{
    /// <summary>The address at which your web application has called <c>MapGossipOffline</c>.</summary>
    /// <value>Absolute, or relative to <see cref="HttpClient.BaseAddress"/>. Default: <c>sync</c>.</value>
    public Uri Endpoint { get; init; } = new("sync", UriKind.Relative);

    /// <summary>The name that operators see. A new file adds a random suffix, and keeps the result for good.</summary>
    /// <value>1 to 100 bytes of UTF-8, without control characters. Default: <c>device</c>.</value>
    public string DeviceName { get; init; } = "device";

    /// <summary>Encrypts the file and its backups. An existing file is encrypted when it opens.</summary>
    /// <value>32 random bytes, which you keep outside the file. Default: the file is not encrypted.</value>
    public ReadOnlyMemory<byte>? EncryptionKey { get; init; }

    /// <summary>If the file still has this key, it gets <see cref="EncryptionKey"/> when it opens.</summary>
    public ReadOnlyMemory<byte>? PreviousEncryptionKey { get; init; }

    /// <summary>The source-generated contracts of your classes. A trimmed application needs them.</summary>
    public JsonSerializerContext? JsonContext { get; init; }

    /// <summary>Your own options of the serializer, in place of <see cref="JsonContext"/>.</summary>
    public JsonSerializerOptions? JsonOptions { get; init; }

    /// <summary>If true, edits treat each assigned record or struct below the root as <see cref="WholeAttribute"/>.</summary>
    /// <value>Default: false, so that changes of different members merge.</value>
    public bool KeepsRecordsWhole { get; init; }

    /// <summary>If false, the copy uses the network only when the application asks for a sync.</summary>
    /// <value>Default: true.</value>
    public bool SyncsInBackground { get; init; } = true;

    /// <summary>How long the server may hold a request while nothing changes.</summary>
    /// <value>1 to 60 seconds. Default: 25 seconds, because many proxies end a request after 30.</value>
    public TimeSpan LongPoll { get; init; } = TimeSpan.FromSeconds(25);

    /// <summary>The longest pause between two attempts, unless the server asks for more.</summary>
    /// <value>1 millisecond to 1 day. Default: 30 seconds.</value>
    public TimeSpan RetryDelayMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a request waits for the first or next bytes of its reply, on top of the time for a poll or an upload.</summary>
    /// <value>1 millisecond to 1 day. Default: 30 seconds.</value>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a device keeps its applied changes for a restored cluster. Only the time with an open file counts.</summary>
    /// <value>At least 1 minute. Default: 7 days, so that a backup can be some days old.</value>
    public TimeSpan KeepChangesFor { get; init; } = new DeviceRules().KeepChangesFor;

    /// <summary>About how much of the file the kept changes of one bucket may take. The oldest ones go first.</summary>
    /// <value>At least 1 MiB. Default: 64 MiB, which is about 80,000 sales.</value>
    public long KeptBytesMax { get; init; } = new DeviceRules().KeptBytesMax;

    /// <summary>Gives timers, and the times that are shown. No outcome depends on it.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    internal DeviceRules CreateRules() => new() { KeepChangesFor = KeepChangesFor, KeptBytesMax = KeptBytesMax };

    internal DocumentJson CreateJson() => KeepsRecordsWhole ? ChosenJson().WithWholeRecords : ChosenJson();

    private DocumentJson ChosenJson() => (JsonContext, JsonOptions) switch
    {
        (null, null) when JsonSerializer.IsReflectionEnabledByDefault => DocumentJson.Default,
        (null, null) => throw Invalid($"Reflection is disabled for JSON. Set {nameof(JsonContext)} to a context that has your classes."),
        (not null, null) => DocumentJson.Of(JsonContext),
        (null, not null) => DocumentJson.Of(JsonOptions),
        _ => throw Invalid($"Set either {nameof(JsonContext)} or {nameof(JsonOptions)}."),
    };

    internal Uri AddressFor(HttpClient http)
    {
        var address = http.BaseAddress is { } root ? new Uri(root, Endpoint) : Endpoint;

        // The service discovery of Aspire chooses among schemes such as https+http.
        return address.IsAbsoluteUri && address.Scheme.Split('+').All(scheme => scheme is "http" or "https")
            ? address
            : throw Invalid($"'{address}' is no HTTP address. Set the BaseAddress of the HttpClient, or an absolute {nameof(Endpoint)}.");
    }

    internal void Validate()
    {
        ChangeLimits.RequireName(DeviceName, bytesMax: 100);
        if (DeviceName.Any(char.IsControl)) throw Invalid($"{nameof(DeviceName)} must not have control characters.");
        if (LongPoll.TotalSeconds is < 1 or > 60) throw Invalid($"{nameof(LongPoll)} must be 1 to 60 seconds.");
        if (KeepChangesFor.TotalMinutes < 1) throw Invalid($"{nameof(KeepChangesFor)} must be at least 1 minute.");
        if (KeptBytesMax < 1 << 20) throw Invalid($"{nameof(KeptBytesMax)} must be at least 1 MiB.");
        RequireTimer(RetryDelayMax, nameof(RetryDelayMax));
        RequireTimer(RequestTimeout, nameof(RequestTimeout));
        RequireKey(EncryptionKey, nameof(EncryptionKey));
        if (PreviousEncryptionKey is not { IsEmpty: false }) return;

        RequireKey(PreviousEncryptionKey, nameof(PreviousEncryptionKey));
        if (EncryptionKey is null) throw Invalid($"{nameof(PreviousEncryptionKey)} needs a new {nameof(EncryptionKey)}.");
    }

    /// <summary>An array that is null arrives as empty memory. So a key that was not found does not turn the encryption off.</summary>
    private static void RequireKey(ReadOnlyMemory<byte>? key, string name)
    {
        if (key is { IsEmpty: true }) throw Invalid($"{name} is empty, or an array that is null. For no key, do not set it.");
        if (key is { } given && (given.Length != FileKey.Bytes || !given.Span.ContainsAnyExcept((byte)0)))
            throw Invalid($"{name} must have {FileKey.Bytes} random bytes, as from RandomNumberGenerator.GetBytes({FileKey.Bytes}).");
    }

    private static void RequireTimer(TimeSpan time, string name)
    {
        if (time.TotalMilliseconds < 1 || time.TotalDays > 1) throw Invalid($"{name} must be 1 millisecond to 1 day.");
    }

    private static ArgumentException Invalid(string sentence, string parameter = "options") => new(sentence, parameter);
}
