namespace GossipCluster.Documents.Data;

/// <summary>Gives an element the edits that were made to it in an object that does not show.</summary>
/// <remarks>
/// The attempts of a repeated write can land in rival objects. Their elements are the same, so they share their edits. <i>Rival objects</i>
/// are two replacements of one object, or a replacement and an object with a marker. Only one of them shows, and a node that gets a retry
/// cannot know where the first attempt went. An element must not show without an acknowledged edit, and hiding it instead would lose the
/// edits in the winning object too.
/// <para>
/// So an edit names the write of its text as an owner. A read takes the edit from any rival object, if the array that shows has an attempt
/// of that write. Increments and appends with the same id count once. A write that sets or removes a member of the element supersedes its
/// items in all these objects. The cost is that the edits stay in both objects, so each read merges them.
/// </para>
/// </remarks>
internal static class RepeatedElements
{
    /// <summary>Moves such edits from the objects at a place into the one that shows.</summary>
    public static void GatherEditsBelow(MemberNode holder)
    {
        if (holder[RemovedElements.PartOfMarks] is { } marks) TakeEdits(holder, marks);
        GatherInObject(holder, rivals: []);
    }

    /// <summary>Moves such edits into a member and into the members below it.</summary>
    /// <param name="shown">The member that a read shows.</param>
    /// <param name="rivals">The same member in other objects.</param>
    public static void GatherEdits(MemberNode shown, List<MemberNode> rivals)
    {
        // What a member has absorbed can have rival objects of its own.
        if (rivals is [] && shown.SharedPlaces is null) return;

        foreach (var rival in rivals) TakeEdits(shown, rival);
        GatherInObject(shown, rivals);
        if (shown.Winner is null or { IsArray: true }) GatherInElements(shown, rivals);
    }

    /// <summary>An edit names the write of its text as an owner. It belongs to each attempt of that write.</summary>
    private static void TakeEdits(MemberNode shown, MemberNode rival)
    {
        if (!rival.HasParts) return;

        var appends = (shown.Appends ?? []).Select(append => new DocumentItem(append.Content).Stamp);
        HashSet<uint> writes = [.. shown.Texts ?? [], .. appends];
        foreach (var (part, edits) in rival.Parts.Where(each => each.Key.IsHeld && each.Value.NamesAny(writes)).ToList())
        {
            shown.GetOrAdd(part).Absorb(edits);
            rival.Remove(part);
        }
    }

    private static void GatherInObject(MemberNode holder, List<MemberNode> rivals)
    {
        if (ObjectShownAt(holder) is not { Members: { } members } shown) return;

        var objects = rivals.Prepend(holder).SelectMany(each => each.Parts.Select(part => part.Value).Prepend(each));
        var others = objects.Where(other => other != shown && other.Members is not null).Select(other => other.MembersByName()).ToList();
        if (others is [] && shown.SharedPlaces is null) return;

        foreach (var member in members.Where(member => member.MayHaveElements))
            GatherEdits(member, [.. others.Select(other => other.GetValueOrDefault(member.Name)).OfType<MemberNode>()]);
    }

    private static MemberNode? ObjectShownAt(MemberNode holder) => holder.Winner switch
    {
        null or { IsObject: true } => holder,
        { IsWholeObject: true } whole => holder[TextPart.OfObject(whole)],
        _ => null,
    };

    private static void GatherInElements(MemberNode shown, List<MemberNode> rivals)
    {
        foreach (var (part, element) in shown.Parts.Where(each => !each.Key.IsRank))
        {
            TextPart[] names = [part with { IsHeld = true }, part with { IsHeld = false }];
            GatherEdits(element, [.. rivals.SelectMany(rival => names.Select(name => rival[name])).OfType<MemberNode>()]);
        }
    }
}
