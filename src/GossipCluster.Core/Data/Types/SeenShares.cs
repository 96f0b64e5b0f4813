using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>How much of each chain a client has read. It is part of the client's context (see <see cref="ShareRules"/>).</summary>
/// <remarks>
/// A clock says that the client saw a share, but not what its total was. That total is gone as soon as the share is replaced.
/// <code>
/// bytes := (place count (chain tally)*)* [00 time]      a place is the path of the shares, without the type of the key
/// </code>
/// <para>
/// If a chain has changed and the context does not list it, a remove gets <c>context-outdated</c>, unless its id shows that it is a retry.
/// </para>
/// </remarks>
public sealed class SeenShares
{
    /// <summary>The most bytes, which is enough for about 25 counters with three writers each. Contexts must fit into headers.</summary>
    public const int BytesMax = 1536;

    private const int TimeBytesMax = 10;
    private const int EntryBytesMin = Chain.WireBytesMin + 3;

    private SeenShares(ReadOnlyMemory<byte> bytes) => Bytes = bytes;

    /// <summary>The binary form.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>Lists the shares in a value; null if there is nothing to list. If not all fit, the last of each writer do.</summary>
    /// <param name="value">What the client has read.</param>
    /// <param name="readAt">Listed if the value has increments with ids, which may be folded later. Null to leave it out.</param>
    public static SeenShares? Of(DataValue? value, DateTimeOffset? readAt = null)
    {
        if (value is not (DataValue.Counter or DataValue.Scores or DataValue.Map)) return null;
        var places = new LatestPlaces();
        Collect(value, places);
        return places.ToBytes(places.HasIds ? readAt : null) is { } bytes ? new SeenShares(bytes) : null;
    }

    /// <summary>Reads the <see cref="Bytes"/>, which may be hostile; null if they are empty or malformed.</summary>
    public static SeenShares? TryRead(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length is 0 or > BytesMax) return null;
        var seen = new SeenShares(bytes.ToArray());
        return seen.TryList(out _, out _) ? seen : null;
    }

    /// <summary>The shares, and when increments with ids were read, in milliseconds since 1970 UTC.</summary>
    internal (List<SeenShare> Shares, long? IdsReadAt) Unpack()
    {
        TryList(out var shares, out var idsReadAt);
        return (shares, idsReadAt);
    }

    private bool TryList(out List<SeenShare> shares, out long? idsReadAt)
    {
        shares = [];
        idsReadAt = null;
        var reader = new WireReader(Bytes.Span);
        while (reader.Remaining > 0 && !reader.Failed)
        {
            var place = reader.ReadPrefixed().ToArray();
            if (place.Length == 0)
            {
                idsReadAt = reader.ReadLong();
                break;
            }

            var count = reader.ReadCount(EntryBytesMin);
            for (var i = 0; i < count; i++) shares.Add(new SeenShare(place, Chain.Read(ref reader), Tally.Read(ref reader)));
        }

        return reader.AtEnd;
    }

    private static void Collect(DataValue value, LatestPlaces places)
    {
        switch (value)
        {
            case DataValue.Counter counter:
                places.HasIds |= counter.HasIds;
                if (counter.Shares is { } shares) places.Add(shares);
                break;
            case DataValue.Scores { Shares: { } members }:
                members.ForEach(places.Add);
                break;
            case DataValue.Map map:
                foreach (var field in map.Fields) Collect(field.Value, places);
                break;
        }
    }

    /// <summary>Writes as many places as fit. Those that changed last are the most likely to change again.</summary>
    private sealed class LatestPlaces
    {
        private const int CountMax = BytesMax / EntryBytesMin;

        private List<SharesAt>? _all;

        public bool HasIds { get; set; }

        public void Add(SharesAt place) => (_all ??= new List<SharesAt>(1)).Add(place);

        public byte[]? ToBytes(DateTimeOffset? idsReadAt)
        {
            if (_all is null && idsReadAt is null) return null;
            var all = new WireWriter(64);
            var one = new WireWriter(64);
            foreach (var place in _all is { Count: > 1 } ? LatestFirst(_all) : _all ?? [])
            {
                one.Clear();
                Write(one, place);
                if (all.Length + one.Length <= BytesMax - TimeBytesMax) all.WriteBytes(one.Written);
            }

            if (idsReadAt is { } time)
            {
                all.WritePrefixed([]);
                all.WriteVarint((ulong)time.ToUnixTimeMilliseconds());
            }

            return all.Length > 0 ? all.ToArray() : null;
        }

        /// <summary>Each writer counts its own positions, so the age of a share is the distance to its writer's last.</summary>
        private static List<SharesAt> LatestFirst(List<SharesAt> places)
        {
            var last = new Dictionary<ulong, long>();
            foreach (var share in places.SelectMany(place => place.Shares))
                last[share.Chain.Generation] = Math.Max(last.GetValueOrDefault(share.Chain.Generation), share.Total.Position);

            long AgeOf(Share share) => last[share.Chain.Generation] - share.Total.Position;
            return [.. places.OrderBy(place => place.Shares.Select(AgeOf).DefaultIfEmpty().Min()).Take(CountMax)];
        }

        private static void Write(WireWriter writer, SharesAt place)
        {
            writer.WritePrefixed(place.Path.Span[1..]);
            writer.WriteCount(place.Shares.Count);
            foreach (var share in place.Shares)
            {
                share.Chain.Write(writer);
                share.Total.Write(writer);
            }
        }
    }
}

/// <summary>The total of a chain that a client has read at a place.</summary>
internal readonly record struct SeenShare(byte[] Place, Chain Chain, Tally Total);

/// <summary>The shares that count at a path.</summary>
internal readonly record struct SharesAt(ReadOnlyMemory<byte> Path, List<Share> Shares);
