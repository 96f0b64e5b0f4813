using System.Text.Json.Nodes;

namespace GossipCluster.Client;

public sealed partial class GossipClusterClient
{
    /// <inheritdoc/>
    public FlagType Flags => new(this, "flags");
}

public partial class Operation
{
    /// <summary>Enables a flag. It wins over a concurrent disable.</summary>
    public static Operation Enable { get; } = new(JsonValue.Create("enable"));

    /// <summary>Disables a flag. A concurrent enable wins over it.</summary>
    public static Operation Disable { get; } = new(JsonValue.Create("disable"));
}

/// <summary>Flags of one bucket type. If a flag is enabled and disabled at the same time, it is enabled.</summary>
public class FlagType(IGossipCluster client, string bucketType) : BucketType<bool>(client, bucketType, json => json.GetBoolean(), absent: false)
{
    /// <summary>Enables or disables the flag.</summary>
    public Task<Written<bool>> SetAsync(string bucket, string? key, bool enabled, WriteOptions? options = null, CancellationToken cancel = default) =>
        enabled ? WriteAsync(bucket, key, Operation.Enable, options, cancel) : RemoveOneAsync(bucket, key, Operation.Disable, options, cancel);
}
