using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Data;
using GossipCluster.Json;

namespace GossipCluster.Core.Data.Types;

/// <summary>Designs of documents that look right and are wrong (docs/design.md#0076).</summary>
public enum DocumentMutant
{
    None,
    EditsRenewMarkers,
    PutWritesDifferences,
    CreationKeepsOrphans,
    SweepsAtOnce,
    SweepsWhatIsHidden,
    PutsAddUp,
    ContextLimitsRemoves,
    IgnoresOwners,
    MarksAppendedElements,
    ForgetsRemovedElements,
    SweepsSharedEdits,
    KeepsAllAttempts,

    // These change the requests of a ListWorkload.
    RewritesArray,
    ReplacesElement,
    NamesByIndex,
    NamesByVersion,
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
