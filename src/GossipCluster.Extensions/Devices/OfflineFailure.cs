namespace GossipCluster.Extensions;

/// <summary>A change of a device that was refused, or whose outcome cannot be known.</summary>
/// <remarks>All but <see cref="Request"/> is what the device says. No rule or selection has checked it.</remarks>
public sealed class OfflineFailure
{
    internal const string Uncertain = "uncertain";

    /// <summary>The user, the bucket, and the request with its services.</summary>
    public required OfflineRequest Request { get; init; }

    /// <inheritdoc cref="OfflineChange.Device"/>
    public required string Device { get; init; }

    /// <summary>Hexadecimal digits that are the same in each report of this change. Store it under the user's name and this.</summary>
    public required string Id { get; init; }

    /// <summary>The cause for programs, such as <c>not-found</c>, <c>forbidden</c> or <c>uncertain</c>.</summary>
    public required string Error { get; init; }

    /// <summary>The cause for people. It can be empty.</summary>
    public string Message { get; init; } = string.Empty;

    /// <summary>True if the change may have taken effect. False if it was refused, and has none.</summary>
    public bool IsUncertain => Error == Uncertain;

    /// <summary>True if the device has already made another change in its place, for example to resolve a conflict.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>True if the device will repeat the change when a restored cluster has what it needs. Do not enter it by hand.</summary>
    public bool IsParked { get; init; }

    /// <summary>When the change was made, by the device's clock. Null for a device of 0.5.</summary>
    public DateTimeOffset? MadeAt { get; init; }

    /// <summary>The operations as JSON text, with their guards. Null if the device has left them out, as when they are too large.</summary>
    public string? Operations { get; init; }

    /// <summary>What the change would have written, in extended steps. Empty if the operations are missing or malformed.</summary>
    public IReadOnlyList<OfflineStep> Steps { get; init; } = [];

    /// <summary>Resolves the change. Null if it is uncertain, parked, repeated, withdrawn or too large, and for a device of 0.6.</summary>
    public FailedWork? Work { get; init; }
}
