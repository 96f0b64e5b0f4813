using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

public sealed partial class GossipClusterClient
{
    /// <inheritdoc/>
    public CounterType Counters => new(this, "counters");
}

public partial class Operation
{
    /// <summary>Adds <paramref name="by"/>, which may be negative, to a counter.</summary>
    public static Operation Increment(long by = 1) => new(new JsonObject { ["increment"] = by });
}

/// <summary>Counters of one bucket type. The value is the sum of all increments.</summary>
public class CounterType(IGossipCluster client, string bucketType) : BucketType<Int128>(client, bucketType, Parse, 0)
{
    /// <summary>Adds <paramref name="by"/> to the counter. The number may be negative.</summary>
    public Task<Written<Int128>> IncrementAsync(string bucket, string? key, long by = 1, WriteOptions? options = null, CancellationToken cancel = default) =>
        WriteAsync(bucket, key, Operation.Increment(by), options, cancel);

    // Parsed from the digits: a counter is a sum of 64-bit numbers and may not fit in 64 bits.
    internal static Int128 Parse(JsonElement json) => Int128.Parse(json.GetRawText(), CultureInfo.InvariantCulture);
}
