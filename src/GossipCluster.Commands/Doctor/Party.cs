using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Some nodes as a part of a short sentence: <c>n1, n2, n3 and 2 more</c>, <c>zone a</c> or <c>region us</c>.</summary>
internal sealed class Party
{
    private const int NamesMax = 4;

    private readonly string[] _regions;
    private readonly string[] _zones;
    private readonly string[] _nodes;

    private Party(IEnumerable<string> regions, IEnumerable<string> zones, IEnumerable<string> nodes)
    {
        _regions = [.. Names(regions)];
        _zones = [.. Names(zones)];
        _nodes = [.. Names(nodes)];
    }

    /// <summary>True if it consists of whole regions.</summary>
    public bool IsRegions => _regions.Length > 0 && _zones.Length + _nodes.Length == 0;

    /// <summary>True if it names a zone in place of its members.</summary>
    public bool HasZones => _zones.Length > 0;

    /// <summary>For the start of a sentence. The name of a node keeps its case.</summary>
    public string Subject => _regions.Length > 0 ? $"R{ToString()[1..]}" : HasZones ? $"Z{ToString()[1..]}" : ToString();

    public static Party Of(IEnumerable<NodeSnapshot> nodes) => Of(nodes.Select(node => node.Name));

    public static Party Of(IEnumerable<string> nodes) => new([], [], nodes);

    /// <summary>Names a region or a large zone in place of its members, if all its members that run are among the nodes.</summary>
    public static Party InRegions(ClusterSnapshot snapshot, IEnumerable<string> nodes)
    {
        var names = nodes.ToHashSet(StringComparer.Ordinal);
        var down = snapshot.Down.Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        var regions = TakeWhole(node => node.Region ?? string.Empty, membersMin: 1);
        var zones = TakeWhole(ZoneOf, membersMin: NamesMax + 1);
        return new Party(regions, zones, names);

        // Returns the groups that stand for their members, and removes these from the names.
        string[] TakeWhole(Func<NodeSnapshot, string> groupOf, int membersMin)
        {
            var groups = snapshot.Members.GroupBy(groupOf, node => node.Name, StringComparer.Ordinal).ToArray();
            var named = groups.Where(group => groups.Length > 1 && group.Key.Length > 0);
            var whole = named.Where(group => group.Count() >= membersMin && IsWhole(group)).ToArray();
            names.ExceptWith(whole.SelectMany(group => group));
            return [.. whole.Select(group => group.Key)];
        }

        bool IsWhole(IEnumerable<string> group) =>
            group.Any(names.Contains) && group.All(node => names.Contains(node) || down.Contains(node));
    }

    /// <summary>The start of a sentence, with the form of the verb that fits.</summary>
    public string With(string singular, string plural) =>
        $"{Subject} {(_regions.Length + _zones.Length + _nodes.Length == 1 ? singular : plural)}";

    public override string ToString()
    {
        string[] nodes = _nodes.Length > NamesMax ? [.. _nodes[..(NamesMax - 1)], $"{_nodes.Length - NamesMax + 1} more"] : _nodes;
        string[] parts = [.. Groups("region", _regions), .. Groups("zone", _zones), .. nodes];
        return parts.Length > 1 ? $"{string.Join(", ", parts[..^1])} and {parts[^1]}" : string.Concat(parts);
    }

    private static string ZoneOf(NodeSnapshot node) =>
        node is { Region: { } region, Zone.Length: > 0 } ? $"{region}/{node.Zone}" : node.Zone;

    private static string[] Groups(string kind, string[] names) =>
        names.Length == 0 ? [] : [$"{kind}{(names.Length == 1 ? string.Empty : "s")} {List(names)}"];
}
