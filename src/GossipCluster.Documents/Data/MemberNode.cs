using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Documents.Data;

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

    /// <summary>Inside a text: the place of its own items. Empty if it has none.</summary>
    public ReadOnlyMemory<byte> Place { get; set; }

    /// <summary>The places in rival objects whose items it has absorbed.</summary>
    public List<ReadOnlyMemory<byte>>? SharedPlaces { get; private set; }

    /// <summary>The stamps of its versions that are arrays or whole objects.</summary>
    public List<uint>? Texts { get; set; }

    /// <summary>Inside a text: the stamps of the owners of its items.</summary>
    public List<uint>? Owners { get; set; }

    public IEnumerable<KeyValuePair<TextPart, MemberNode>> Parts => _parts ?? Enumerable.Empty<KeyValuePair<TextPart, MemberNode>>();

    public bool MayHaveElements => HasParts || Members is not null || Appends is not null || Texts is not null;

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

    public void Remove(TextPart part) => _parts?.Remove(part);

    public Dictionary<ReadOnlyMemory<byte>, MemberNode> MembersByName() =>
        (Members ?? []).DistinctBy(member => member.Name, ElementList.ByContent).ToDictionary(member => member.Name, ElementList.ByContent);

    /// <summary>True if an item at or below this place has one of these writes as an owner.</summary>
    public bool NamesAny(HashSet<uint> stamps) =>
        Owners?.Exists(stamps.Contains) == true
        || Members?.Exists(member => member.NamesAny(stamps)) == true
        || Parts.Any(part => part.Value.NamesAny(stamps));

    /// <summary>Adds the items at and below another place, as if they had been written here concurrently.</summary>
    public void Absorb(MemberNode other)
    {
        SharedPlaces = [.. SharedPlaces ?? [], .. other.SharedPlaces ?? []];
        if (!other.Place.IsEmpty) SharedPlaces.Add(other.Place);

        Winner = other.Winner?.Against(Winner) ?? Winner;
        IsGone |= other.IsGone;
        if (other.Texts is not null) Texts = [.. Texts ?? [], .. other.Texts];
        if (other.Owners is not null) Owners = [.. Owners ?? [], .. other.Owners];
        if (other.Appends is not null) Appends = [.. other.Appends.Concat(Appends ?? []).Order(ArrayAppend.ByPosition)];
        if (other.Increments is not null) AbsorbIncrements(other.Increments);
        if (other.Members is not null) AbsorbMembers(other.Members);
        foreach (var (part, edits) in other.Parts) GetOrAdd(part).Absorb(edits);
    }

    private void AbsorbIncrements(MemberSum other)
    {
        Increments ??= new MemberSum();
        Increments.Absorb(other);
    }

    private void AbsorbMembers(List<MemberNode> others)
    {
        var known = MembersByName();
        Members ??= [];
        foreach (var other in others)
        {
            if (known.TryAdd(other.Name, new MemberNode(other.Name))) Members.Add(known[other.Name]);
            known[other.Name].Absorb(other);
        }
    }
}
