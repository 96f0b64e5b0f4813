using System.Buffers;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Cluster.Placement;

/// <summary>A member of the ring: its name, its share of the data, and the zone in which it can fail together with others.</summary>
/// <param name="Name">Unique in a ring.</param>
/// <param name="Weight">
/// The share of partitions relative to the other members, <see cref="WeightMin"/> to <see cref="WeightMax"/>. A member with weight 200 takes twice as
/// much as one with weight 100.
/// </param>
/// <param name="Zone">
/// What fails as one: a rack, a room, an availability zone. Up to <see cref="ZoneLengthMax"/> characters. All members without a zone share the zone "".
/// </param>
/// <param name="Region">The data centre, named like a zone. Each region holds all copies of every key. "" in a ring without
/// regions.</param>
public sealed record RingMember(NodeName Name, int Weight = RingMember.WeightDefault, string Zone = "", string Region = "")
{
    /// <summary>The least weight. There is no weight 0: a member that should hold no data leaves the ring.</summary>
    public const int WeightMin = 1;

    /// <summary>The greatest weight. With it, <see cref="Rendezvous"/> can compare bids in 64 bits.</summary>
    public const int WeightMax = 10_000;

    /// <summary>The default weight. It is 100 so that an operator can change a weight by one percent.</summary>
    public const int WeightDefault = 100;

    /// <summary>The longest name of a zone, in characters. Zones are ASCII, so this is also the length in bytes.</summary>
    public const int ZoneLengthMax = 64;

    private static readonly SearchValues<char> ZoneCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-/:");

    /// <summary>Returns why this is not a valid member; null if it is valid.</summary>
    internal RingError? Error()
    {
        if (Name == default) return new RingError.NamelessMember();
        if (Weight is < WeightMin or > WeightMax) return new RingError.WeightOutOfRange(Name, Weight);
        if (!IsZone(Zone)) return new RingError.MalformedZone(Name);

        // The name of a region is part of a URL's path.
        return IsZone(Region) && !Region.Contains('/', StringComparison.Ordinal) ? null : new RingError.MalformedRegion(Name);
    }

    private static bool IsZone(string? zone) => zone is { Length: <= ZoneLengthMax } && !zone.AsSpan().ContainsAnyExcept(ZoneCharacters);
}
