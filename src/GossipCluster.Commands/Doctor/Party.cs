using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Some nodes as a part of a short sentence: <c>n1, n2, n3 and 2 more</c>, or <c>region us</c>.</summary>
internal sealed class Party
{
    private const int NamesMax = 4;

    private readonly string[] _regions;
    private readonly string[] _nodes;

    private Party(IEnumerable<string> regions, IEnumerable<string> nodes)
    {
        _regions = [.. Names(regions)];
        _nodes = [.. Names(nodes)];
    }

    /// <summary>True if it consists of whole regions.</summary>
    public bool IsRegions => _regions.Length > 0 && _nodes.Length == 0;

    /// <summary>For the start of a sentence. The name of a node keeps its case.</summary>
    public string Subject => _regions.Length > 0 ? $"R{ToString()[1..]}" : ToString();

    public static Party Of(IEnumerable<NodeSnapshot> nodes) => Of(nodes.Select(node => node.Name));

    public static Party Of(IEnumerable<string> nodes) => new([], nodes);

    /// <summary>Names a region in place of its members, if all its members that run are among the nodes.</summary>
    public static Party InRegions(ClusterSnapshot snapshot, IEnumerable<string> nodes)
    {
        var names = nodes.ToHashSet(StringComparer.Ordinal);
        var down = snapshot.Down.Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        var regions = snapshot.Members.GroupBy(node => node.Region ?? string.Empty, node => node.Name, StringComparer.Ordinal).ToArray();
        if (regions.Length < 2) return Of(names);

        var whole = Array.FindAll(
            regions, region => region.Any(names.Contains) && region.All(node => names.Contains(node) || down.Contains(node)));
        return new Party(whole.Select(region => region.Key), names.Except(whole.SelectMany(region => region), StringComparer.Ordinal));
    }

    /// <summary>The start of a sentence, with the form of the verb that fits.</summary>
    public string With(string singular, string plural) => $"{Subject} {(_regions.Length + _nodes.Length == 1 ? singular : plural)}";

    public override string ToString()
    {
        string[] nodes = _nodes.Length > NamesMax ? [.. _nodes[..(NamesMax - 1)], $"{_nodes.Length - NamesMax + 1} more"] : _nodes;
        string[] parts = _regions.Length == 0 ? nodes : [$"{(_regions.Length == 1 ? "region" : "regions")} {List(_regions)}", .. nodes];
        return parts.Length > 1 ? $"{string.Join(", ", parts[..^1])} and {parts[^1]}" : string.Concat(parts);
    }
}
