using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Data;

/// <summary>Writes a JSON document (docs/design.md#documents). All its steps take effect, or none.</summary>
/// <param name="Root">The step for the document itself, which is always an object.</param>
public sealed record EditDocument(DocumentStep Root) : Operation(DataType.Document), IEdit
{
    /// <summary>The conditions that must hold before the edit.</summary>
    public IReadOnlyList<Expectation> Expect { get; init; } = [];

    /// <summary>True if its guards need no decision. One primary of the region then checks them (docs/design.md#documents).</summary>
    public bool IsLocal { get; init; }

    /// <summary>True if the first reachable primary of the region runs it, even if its guards would let any primary do that.</summary>
    public bool WantsFirstPrimary { get; init; }

    /// <summary>A hash that stands for the edit in its receipt, so that a repeat may have other steps. Most edits have none.</summary>
    public ReadOnlyMemory<byte> Receipt { get; init; }

    /// <summary>For the put of a restore: the <see cref="DocumentIdentity"/> that the document gets, even if it exists.</summary>
    public uint? Identity { get; init; }

    /// <summary>The identity that the document gets if this edit creates it. The proposer sets it, so it does not travel.</summary>
    internal uint? IdentityIfNew { get; init; }

    /// <summary>True if the edit must decide, inside a <see cref="Operation.Conditional"/>.</summary>
    public bool MustDecide => !IsLocal && (Expect.Count > 0 || HasBound);

    /// <summary>True if it has more than the basic steps. A device must declare that, so that the rules of its endpoint know.</summary>
    public bool IsExtended => IsLocal || WantsFirstPrimary || HasStep(Root, NeedsElements)
        || Expect.Any(expected => expected.Kind != ExpectationKind.Value || expected.HasSelector);

    /// <inheritdoc/>
    public override Capability? Needs => !Receipt.IsEmpty || HasLimit ? Capability.TypedEdits
        : WantsFirstPrimary ? Capability.FirstPrimary
        : null;

    /// <inheritdoc/>
    public override bool IsRepeatable => false;

    /// <summary>False for a put without guards. Only that can be staged without knowing the document.</summary>
    public bool NeedsState => Root is not DocumentStep.SetObject || IsLocal || WantsFirstPrimary;

    /// <inheritdoc/>
    public override bool OnlyRemoves => Root is DocumentStep.Rewrite || IsRemoving(Root);

    /// <inheritdoc/>
    public override bool FitsFullKey => OnlyRemoves || Root is DocumentStep.SetObject;

    OperationError? IEdit.RefusalIfPlain => MustDecide ? DocumentValidator.Undecided : null;

    bool IEdit.TakesTurns => WantsFirstPrimary || (IsLocal && NeedsExactCheck);

    /// <summary>After an unknown outcome, a client repeats the edit without its local guards. Older clients send no limits.</summary>
    Operation IEdit.ForReceipt => !Receipt.IsEmpty ? new EditDocument(new DocumentStep.Set(Receipt))
        : IsLocal ? new EditDocument(UnlimitedRoot)
        : this with { Root = UnlimitedRoot };

    Operation IEdit.ForReceiptOfBatch => Receipt.IsEmpty ? this with { Root = UnlimitedRoot } : ((IEdit)this).ForReceipt;

    /// <summary>A member that exists is seldom removed, so its presence is checked by any primary, unless the edit removes.</summary>
    private bool NeedsExactCheck =>
        Expect.Any(expected => expected.Kind != ExpectationKind.Presence) || HasBound || HasStep(Root, step => step is DocumentStep.Remove);

    private bool HasLimit => HasStep(Root, step => step is DocumentStep.Increment { Limit: not null });

    private DocumentStep UnlimitedRoot => HasLimit ? WithoutLimits(Root) : Root;

    private bool HasBound => HasStep(Root, step => step is DocumentStep.Increment { AtLeast: not null });

    /// <inheritdoc/>
    public override OperationError? Check(int depth, ref OperationBudget budget) => DocumentValidator.Check(this, ref budget);

    /// <inheritdoc/>
    public override void Write(WireWriter writer) => DocumentWire.Write(writer, this);

    /// <inheritdoc/>
    public override async Sliced<OperationError?> Stage(OperationStager stager)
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
        var matches = new ElementMatches();
        if (await DocumentRules.In(stager.Settled.Features).Stage(this, stager, matches) is { } refused)
        {
            var hasFailedLocally = refused.Problem == OperationProblem.GuardFailed && IsLocal && !stager.Decides;
            return hasFailedLocally ? refused with { Problem = OperationProblem.LocalGuardFailed } : refused;
        }

        if (stager.Ids.Id is not null) receipt!.Add(stager, Attempt.Of(stager, matches)?.ToBytes());
        return null;
    }

    private static bool NeedsElements(DocumentStep step) =>
        step is DocumentStep.OnElements or DocumentStep.SetObject { IsWhole: true } or DocumentStep.Increment { HasPlaces: true };

    private static bool HasStep(DocumentStep? step, Predicate<DocumentStep> isWanted) => step switch
    {
        null => false,
        _ when isWanted(step) => true,
        DocumentStep.Default given => HasStep(given.Then, isWanted),
        DocumentStep.OnMembers inner => inner.Members.Any(member => HasStep(member.Step, isWanted)),
        DocumentStep.OnElements inner => inner.Elements.Any(element => HasStep(element.Step, isWanted)),
        _ => false,
    };

    private static DocumentStep WithoutLimits(DocumentStep step) => step switch
    {
        DocumentStep.Increment increment => increment with { Limit = null },
        DocumentStep.Default { Then: { } then } given => given with { Then = WithoutLimits(then) },
        DocumentStep.OnMembers inner =>
            inner with { Members = [.. inner.Members.Select(member => member with { Step = WithoutLimits(member.Step) })] },
        DocumentStep.OnElements inner =>
            inner with { Elements = [.. inner.Elements.Select(element => element with { Step = WithoutLimits(element.Step) })] },
        _ => step,
    };

    private static bool IsRemoving(DocumentStep root) => !HasStep(
        root, step => step is not (DocumentStep.Remove or DocumentStep.Enter or DocumentStep.OnElements { Placements: [], Appended: [] }));
}
