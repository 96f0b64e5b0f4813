using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Core.Data.Documents;

/// <summary>The items that count at one place of a document, and the places below it.</summary>
internal sealed class MemberNode(ReadOnlyMemory<byte> name = default)
{
    private Dictionary<TextPart, MemberNode>? _parts;

    public ReadOnlyMemory<byte> Name => name;

    public MemberVersion? Winner { get; set; }

    /// <summary>True if what a text above has for this place was removed.</summary>
    public bool IsGone { get; set; }

    public List<MemberNode>? Members { get; set; }

    /// <summary>In the order of their positions, with all attempts.</summary>
    public List<ItemEdit>? Appends { get; set; }

    public MemberSum? Increments { get; set; }

    /// <summary>True if elements or a whole object have items of their own.</summary>
    public bool HasParts => _parts is not null;

    public bool IsObject => Winner is { IsObject: true };

    /// <summary>Null if the part has no items.</summary>
    public MemberNode? this[TextPart part] => _parts?.GetValueOrDefault(part);

    public MemberNode GetOrAdd(TextPart part)
    {
        _parts ??= [];
        if (!_parts.ContainsKey(part)) _parts[part] = new MemberNode();
        return _parts[part];
    }

    public Dictionary<ReadOnlyMemory<byte>, MemberNode> MembersByName() =>
        (Members ?? []).DistinctBy(member => member.Name, ElementList.ByContent).ToDictionary(member => member.Name, ElementList.ByContent);
}
