using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;
using GossipCluster.Documents.Indexes;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Data;

/// <summary>The properties that documents declare to the kernel (docs/design.md#documents).</summary>
internal sealed class DocumentType : TypeDefinition, IHasMembers, IFastReader, IOwnRemoves, IRewriter
{
    private static readonly ItemShape Members = new()
    {
        IsPacked = true,
        HasParts = true,
        ElementBytes = DocumentPath.PositionBytes,

        // A member cannot be read without the markers above it, and no object may lose only some of its members.
        PartsNeedEachOther = true,

        // Each object can have a TextPart, and the deepest member can still have a counter.
        DepthMax = (2 * OperationLimits.DepthMax) + 3,
    };

    private static readonly WritePolicy Writes =
        new() { WritesAfterBarrier = true, RemovesByContext = false, ReadsAwaitWrites = true, HasIncrements = true };

    public DocumentType()
        : base(DataType.Document, Members, Writes)
    {
        Sweeper = new Orphans();
        FastReader = this;
        OwnRemoves = this;
        Rewriter = this;
    }

    int IFastReader.BytesMax => 8 << 10;

    Operation IRewriter.Rewrite => TextRewrite.Edit;

    /// <summary>The longest scalar or array. Concurrent appends can exceed it, so a replacement takes more.</summary>
    public static int MemberBytesMax(OperationLimits limits) =>
        limits.IsForReplacement ? limits.OperationBytesMax : limits.RegisterBytesMax;

    public override ValueBuilder NewValue() => new DocumentBuilder();

    DataValue? IFastReader.TryRead(ReadOnlySpan<ItemView> items, ReplicaTable table, KeyNotes? notes) =>
        SmallDocument.TryRead(items, table, notes);

    DataValue? IFastReader.TryReadLeaf(byte[] leaf) => PlainDocument.TryRead(leaf);

    public override Operation ReadOperation(ref WireReader reader, int depth) => DocumentWire.Read(ref reader);

    public override Sliced<ulong> AddToTag(ulong tag, DataValue value, Slicer slicer) =>
        ValueTag.Add(tag, ((DocumentValue)value).Json.Span);

    public override ReadOnlySpan<byte> IdIn(byte node, ReadOnlySpan<byte> payload) => LeadingId(payload);

    public MemberItems ItemsOf(IndexedMember member, IndexRules rules) => new IndexedItems(member, rules);

    public ExcerptReader ReaderOf(IEnumerable<IndexedMember> members) => new DocumentExcerpts(members);

    public async Sliced<ReadOnlyMemory<byte>> ReadJson(ItemTree tree, ReplicaTable table, long now, Slicer slicer)
    {
        if (tree.ByteCount <= slicer.SliceBytes) return (ValueReader.Read(tree, table, now) as DocumentValue)?.Json ?? default;

        var walk = new ValueWalk(tree, table, KeyNotes.Of(tree, table, now));
        await walk.Run(slicer);
        return walk.Value is DocumentBuilder { HasValue: true } document ? await document.ToJson(slicer) : default;
    }

    public override bool CanContain(ItemLayout field) => field.Type is DataType.Document or DataType.Counter;

    bool IRewriter.IsRewrite(Operation operation) => operation is EditDocument { Root: DocumentStep.Rewrite };

    Sliced<bool> IRewriter.IsNeededBy(ItemTree tree, Slicer slicer) => TextRewrite.IsNeededBy(tree, slicer);

    bool IOwnRemoves.MayShareIncrements(ItemTree tree, ReadOnlySpan<byte> path)
    {
        var holder = DocumentPath.HolderOf(path);
        if (holder.IsEmpty) return false;

        return DisputedWrites.In(tree) is not null || (holder.Length > 1 && RivalPlaces.Of(tree, DocumentPath.PlaceOf(path)).Count > 0);
    }

    DotSet? IOwnRemoves.LimitOfRemoves(DotSet? observed, OperationStager stager) =>
        DocumentRules.In(stager.Settled.Features).LimitOfRemoves(observed);

    OwnNotes IOwnNotesReader.ReadOwnNotes(ItemTree tree, byte root, KeyNotes notes) => new DocumentNotes(tree, root, notes);

    IRemoveNotes IOwnRemoves.NewRemoveNotes(OperationStager stager, DeltaBuilder delta, DotSet.Builder stagedClock) =>
        new SupersededVersions(stager, delta, stagedClock);

    void IOwnRemoves.AddOwners(in ItemView item, DotSet.Builder owners)
    {
        if (!DocumentPath.MayHaveOwners(item.Path)) return;
        foreach (var owner in new DocumentItem(item.Payload).Owners) owners.Add(owner.Dots);
    }

    protected override bool IsContent(byte node, ReadOnlySpan<byte> payload) => DocumentItem.IsValid(node, payload);
}
