using System.Text.Json.Serialization;
using GossipCluster.Client;
using GossipCluster.Offline;

namespace GossipCluster.Till;

/// <summary>The document of one sale, or of the totals of a shop.</summary>
public sealed record Tally(long Count, long Cents)
{
    public const string TotalsKey = "totals";

    /// <summary>A sale only increments. So nothing refuses a second application of it, which shows as a count of 2.</summary>
    public static Task SellAsync(OfflineBucket shop, string sale, int cents)
    {
        var nothing = new Tally(0, 0);
        return shop.Transaction().UpdateOrCreate(sale, nothing, Add).UpdateOrCreate(TotalsKey, nothing, Add).CommitAsync();

        void Add(DocumentChange<Tally> change) => change.Increment(tally => tally.Count).Increment(tally => tally.Cents, cents);
    }

    /// <summary>A whole bucket in one line, such as <c>a=1/450 totals=1/450</c>.</summary>
    public static string Describe(IEnumerable<KeyValuePair<string, Tally>> bucket)
    {
        var documents = bucket.Select(one => FormattableString.Invariant($"{one.Key}={one.Value.Count}/{one.Value.Cents}"));
        return string.Join(' ', documents.Order(StringComparer.Ordinal));
    }
}

[JsonSerializable(typeof(Tally))]
internal sealed partial class TillJson : JsonSerializerContext;
