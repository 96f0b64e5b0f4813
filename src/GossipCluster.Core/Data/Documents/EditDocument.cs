using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Documents;

/// <summary>Writes a JSON document (docs/design.md#0076). All its steps take effect, or none.</summary>
/// <param name="Root">The step for the document itself, which is always an object.</param>
public sealed record EditDocument(DocumentStep Root) : Operation(DataType.Document)
{
    /// <summary>What must hold before the edit.</summary>
    public IReadOnlyList<Expectation> Expect { get; init; } = [];

    /// <summary>True if the edit must decide, inside a <see cref="Operation.Conditional"/>.</summary>
    public bool HasGuards => Expect.Count > 0 || IsGuarded(Root);

    /// <inheritdoc/>
    public override bool IsRepeatable => false;

    /// <summary>False for a put. Only that can be staged without knowing the document.</summary>
    internal override bool NeedsState => Root is not DocumentStep.SetObject;

    internal override bool OnlyRemoves => IsRemoving(Root);

    internal override bool FitsFullKey => OnlyRemoves || Root is DocumentStep.SetObject;

    internal override OperationError? RefusalIfPlain => HasGuards ? DocumentValidator.Undecided : null;

    internal override OperationError? Check(int depth, ref OperationBudget budget) => DocumentValidator.Check(this, ref budget);

    internal override void Write(WireWriter writer) => DocumentWire.Write(writer, this);

    internal override async Sliced<OperationError?> Stage(OperationStager stager)
    {
        if (NeedsState && !stager.Context.MayRemove) return DocumentErrors.NeedsState;

        var receipt = stager.Ids.Id is { } id ? new WriteReceipt(id, this) : null;
        if (receipt?.IsIdIn(stager.Cursor) == true)
        {
            stager.Ids.Show();
            return receipt.RefuseOther(stager);
        }

        // The first attempt was done and superseded, but has not arrived here.
        var cursor = stager.Cursor;
        if (stager.Ids.Id is { } repeated && DocumentNotes.Names(cursor.Tree, cursor.Root, repeated)) return DocumentErrors.NeedsState;

        stager.Ids.DropIfNotesAreFull();
        if (await DocumentRules.In(stager.Settled.Features).Stage(this, stager) is { } refused) return refused;
        if (stager.Ids.Id is not null) receipt!.Add(stager);
        return null;
    }

    private static bool IsGuarded(DocumentStep? step) => step switch
    {
        DocumentStep.Increment increment => increment.AtLeast is not null,
        DocumentStep.Default given => IsGuarded(given.Then),
        DocumentStep.OnMembers inner => inner.Members.Any(member => IsGuarded(member.Step)),
        _ => false,
    };

    private static bool IsRemoving(DocumentStep step) =>
        step is DocumentStep.Remove || (step is DocumentStep.Enter enter && enter.Members.All(member => IsRemoving(member.Step)));
}
