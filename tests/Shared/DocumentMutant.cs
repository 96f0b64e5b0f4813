using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Data;
using GossipCluster.Json;

namespace GossipCluster.Core.Data.Types;

/// <summary>Designs of documents that look right and are wrong (docs/design.md#documents).</summary>
public enum DocumentMutant
{
    None,

    /// <summary>
    /// Members imply their object, as in a map. If A deletes an order while B sets <c>paid</c>, only that member remains.
    /// </summary>
    EditsRenewMarkers,

    /// <summary>A put writes only what differs. After a concurrent delete, only the changed members remain.</summary>
    PutWritesDifferences,

    /// <summary>A creation supersedes only visible items. A late edit of the deleted document appears in the new one.</summary>
    CreationKeepsOrphans,

    /// <summary>Orphans go before their marker or text has arrived. The object then lacks a member, or a removed element is back.</summary>
    SweepsAtOnce,

    /// <summary>
    /// A marker that loses against a scalar loses its members. If the scalar is then removed alone, the object lacks them.
    /// </summary>
    SweepsWhatIsHidden,

    /// <summary>
    /// Numbers are counters, and arrays are lists. Two concurrent puts of <c>{"n":5,"a":[1]}</c> give 10 and <c>[1,1]</c>.
    /// </summary>
    PutsAddUp,

    /// <summary>A remove takes only what its context has seen. A document with a busy counter cannot be deleted.</summary>
    ContextLimitsRemoves,

    /// <summary>A remove leaves the owners of edits. An object can then lack a member, or a removed element is back.</summary>
    IgnoresOwners,

    /// <summary>Appended elements are only marked as gone, so removed elements pile up.</summary>
    MarksAppendedElements,

    /// <summary>A remove leaves no mark for an edited element. Another attempt of its text shows it without the edit.</summary>
    ForgetsRemovedElements,

    /// <summary>The edits of an element go with their object. Another attempt of its text shows it without them.</summary>
    SweepsSharedEdits,

    /// <summary>All attempts of a write count, although they have matched different elements.</summary>
    KeepsAllAttempts,

    // These change the requests of a ListWorkload.

    /// <summary>An edit rewrites the array. A removed element is back, or a concurrent edit is lost.</summary>
    RewritesArray,

    /// <summary>An edit replaces its element. A removed element is back, or a concurrent edit is lost.</summary>
    ReplacesElement,

    /// <summary>A request names an index. The edit lands in another element.</summary>
    NamesByIndex,

    /// <summary>The id of an element follows from its version. If two clients create the same default, the edits of one are lost.</summary>
    NamesByVersion,

    /// <summary>A move rewrites the array. A removed element is back, or a concurrent edit is lost.</summary>
    ReordersByRewriting,
}

internal sealed class BrokenDocumentRules(DocumentMutant mutant) : DocumentRules
{
    public override bool SupersedesOwners => mutant != DocumentMutant.IgnoresOwners && base.SupersedesOwners;

    public override bool DropsEmptiedTexts => mutant != DocumentMutant.MarksAppendedElements && base.DropsEmptiedTexts;

    public override bool MarksRemovedElements => mutant != DocumentMutant.ForgetsRemovedElements && base.MarksRemovedElements;

    public override bool KeepsSharedEdits => mutant != DocumentMutant.SweepsSharedEdits && base.KeepsSharedEdits;

    public override DotSet? LimitOfRemoves(DotSet? observed) =>
        mutant == DocumentMutant.ContextLimitsRemoves ? observed : base.LimitOfRemoves(observed);

    public override bool MaySweep(bool isComplete) => mutant == DocumentMutant.SweepsAtOnce || base.MaySweep(isComplete);

    public override bool KeepsMembers(ItemTree tree, ReadOnlySpan<byte> place)
    {
        if (mutant != DocumentMutant.SweepsWhatIsHidden) return base.KeepsMembers(tree, place);

        MemberVersion? winner = null;
        foreach (ref readonly var item in tree.At(DocumentPath.VersionsAt(place))) winner = MemberVersion.Of(item).Against(winner);
        return winner is { IsObject: true };
    }

    public override Sliced<OperationError?> Stage(EditDocument edit, OperationStager stager, ElementMatches matches)
    {
        var cursor = stager.Cursor;
        switch (mutant, edit.Root)
        {
            case (DocumentMutant.EditsRenewMarkers, DocumentStep.Enter):
                AddMarker(stager);
                break;
            case (DocumentMutant.PutWritesDifferences, DocumentStep.SetObject put) when cursor.HasValue:
                AddMarker(stager);
                edit = new(new DocumentStep.Enter([.. put.Members.Where(member => Differs(member, cursor))]));
                break;
            case (DocumentMutant.CreationKeepsOrphans, _) when !cursor.HasValue:
                cursor.Tree = ItemTree.Empty;
                break;
            case (DocumentMutant.PutsAddUp, DocumentStep.SetObject put):
                edit = new(new DocumentStep.SetObject([.. put.Members.Select(member => member with { Step = AsAddition(member.Step) })]));
                break;
        }

        return base.Stage(edit, stager, mutant == DocumentMutant.KeepsAllAttempts ? new ElementMatches() : matches);
    }

    private static void AddMarker(OperationStager stager) =>
        new DocumentWriter(stager).AddMarker(itemCount: 0, isDefault: false, owners: []);

    private static bool Differs(MemberStep member, KeyCursor cursor) => member.Step is not DocumentStep.Set set
        || !JsonText.AreEqual(set.Json, JsonText.PartOf(JsonOf(cursor), member.Name.Span));

    private static ReadOnlyMemory<byte> JsonOf(KeyCursor cursor) =>
        (cursor.ReadValue(Slicer.Unlimited).GetResult() as DocumentValue)?.Json ?? default;

    private static DocumentStep AsAddition(DocumentStep step) => step switch
    {
        DocumentStep.Set set when JsonText.IntegerOf(set.Json.Span) is { } number => new DocumentStep.Increment(number),
        DocumentStep.Set set when JsonText.IsArray(set.Json.Span) => new DocumentStep.Append([set.Json[1..^1]]),
        _ => step,
    };
}
