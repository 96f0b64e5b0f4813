using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

/// <summary>A lease as its register holds it.</summary>
/// <remarks>
/// The member <c>ends</c> has the cluster's time. Clients of 0.5 know only <c>until</c>, and use their own clocks for it. These may be as
/// wrong as the clock of this machine, so <c>until</c> is written and read by whichever of both clocks keeps the lease longer.
/// </remarks>
/// <param name="Lease">The last lease, which may have ended.</param>
/// <param name="HasClusterTime">False if a client of 0.5 has written it.</param>
internal sealed record StoredLease(Lease Lease, bool HasClusterTime)
{
    public static StoredLease Parse(string bucket, string key, byte[]? text)
    {
        if (text is null) return new StoredLease(new Lease(bucket, key, Fence: 0), HasClusterTime: true);
        try
        {
            var json = JsonElement.Parse(text);
            var hasClusterTime = json.TryGetProperty("ends", out var ends);
            var lease = new Lease(bucket, key, json.GetProperty("fence").GetInt64())
            {
                Owner = json.GetProperty("owner").ToString(),
                Until = (hasClusterTime ? ends : json.GetProperty("until")).GetDateTimeOffset(),
            };
            return new StoredLease(lease, hasClusterTime);
        }
        catch (Exception other) when (other is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            throw new GossipClusterException(Failure.Refused, $"{bucket}/{key} does not hold a lease. Use another key.", other);
        }
    }

    public static string TextOf(Lease lease, LeaseTime time)
    {
        var ahead = time.Local - time.Latest;
        var until = lease.Until != default && ahead > TimeSpan.Zero ? lease.Until + ahead : lease.Until;
        return new JsonObject { ["fence"] = lease.Fence, ["owner"] = lease.Owner, ["until"] = until, ["ends"] = lease.Until }
            .ToJsonString();
    }

    public bool IsHeldAt(LeaseTime time) => Lease.Until > time.Earliest || (!HasClusterTime && Lease.Until > time.Local);
}
