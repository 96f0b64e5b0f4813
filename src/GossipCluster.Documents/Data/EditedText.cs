using System.Text;
using GossipCluster.Core.Wire;
using GossipCluster.Json;

namespace GossipCluster.Documents.Data;

/// <summary>
/// A scalar, an array or a whole object: a stored text, and the edits that lie over it (see <see cref="ArrayElements"/>).
/// </summary>
/// <remarks>A replaced object gets its id from its write, so edits of the old object cannot reach it.</remarks>
/// <param name="Node">The items at and below its place; null if there are none.</param>
/// <param name="Original">The value of this place in a text above; empty if there is no such text, or if it lacks the member.</param>
internal readonly record struct EditedText(MemberNode? Node, ReadOnlyMemory<byte> Original = default)
{
    /// <summary>The text that the edits apply to; null if the member is missing.</summary>
    public MemberVersion? Base =>
        Stored ?? (Node?.Appends is not null ? MemberVersion.EmptyArray : Node?.Increments is not null ? MemberVersion.Zero : null);

    /// <summary>Null if the member is missing, or has only appends or increments.</summary>
    public MemberVersion? Stored => Node?.Winner ?? (Original.IsEmpty || Node is { IsGone: true } ? null : new MemberVersion(0, Original));

    /// <summary>For an object: the part that has the edits of its members; null if they are directly below its place.</summary>
    public TextPart? PartWithMembers => Node?.Winner is { } winner ? TextPart.OfObject(winner) : null;

    /// <summary>For an object: the members of its text in their order, and then added ones by name. Some may be missing.</summary>
    public List<(ReadOnlyMemory<byte> Name, EditedText Value)> Members()
    {
        var edits = (PartWithMembers is { } part ? Node![part] : Node)?.MembersByName() ?? [];
        List<(ReadOnlyMemory<byte>, EditedText)> members = [];
        foreach (var (name, text) in JsonText.PartsOf(Base!.Value.Text))
        {
            edits.Remove(name, out var edit);
            members.Add((name, new EditedText(edit, text)));
        }

        foreach (var added in edits.Values.OrderBy(edit => edit.Name, JsonText.NameOrder)) members.Add((added.Name, new(added)));
        return members;
    }

    /// <summary>The JSON of an element.</summary>
    public ReadOnlyMemory<byte> ToJson()
    {
        if (Node is null) return Original;

        var json = new WireWriter(Original.Length);
        Write(json, isInArray: true);
        return json.From(0);
    }

    /// <summary>Writes a member that exists. Only objects in arrays keep the order of their members.</summary>
    public void Write(WireWriter json, bool isInArray)
    {
        var version = Base!.Value;
        if (version.IsWholeObject && Node is { HasParts: true } or { Members: not null }) WriteObject(json, isInArray);
        else if (version.IsArray && Node is { HasParts: true }) WriteElements(json);
        else if (version.IsArray && Node?.Appends is { } appends) ArrayAppend.WriteAll(json, version.Text.Span, appends);
        else if (Node?.Increments?.AddedTo(version.Text.Span) is { } sum) json.WriteBytes(Encoding.ASCII.GetBytes(sum.ToString()));
        else json.WriteBytes(version.Text.Span);
    }

    private void WriteObject(WireWriter json, bool isInArray)
    {
        var members = Members().FindAll(member => member.Value.Base is not null);
        if (!isInArray) members.Sort((one, other) => JsonText.NameOrder.Compare(one.Name, other.Name));

        json.WriteByte((byte)'{');
        var start = json.Length;
        foreach (var (name, value) in members)
        {
            if (json.Length > start) json.WriteByte((byte)',');
            DocumentText.WriteName(json, name.Span);
            value.Write(json, isInArray);
        }

        json.WriteByte((byte)'}');
    }

    private void WriteElements(WireWriter json)
    {
        json.WriteByte((byte)'[');
        var start = json.Length;
        foreach (var element in new ArrayElements(this).Visible)
        {
            if (json.Length > start) json.WriteByte((byte)',');
            element.Value.Write(json, isInArray: true);
        }

        json.WriteByte((byte)']');
    }
}
