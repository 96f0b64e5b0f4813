using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Indexes;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Documents;

/// <summary>The properties that documents declare to the kernel (docs/design.md#0076).</summary>
internal sealed class DocumentType() : TypeDefinition(DataType.Document), IHasMembers
{
    public override bool HasOwnNotes => true;

    public override bool IsPacked => true;

    public override int ReadAtOnceBytesMax => 8 << 10;

    public override bool HasParts => true;

    public override bool HasIncrements => true;

    public override bool WritesAfterBarrier => true;

    public override bool ReadsAwaitWrites => true;

    /// <summary>A member cannot be read without the markers above it, and no object may lose only some of its members.</summary>
    public override bool PartsNeedEachOther => true;

    /// <summary>Each object can have a <see cref="TextPart"/>, and the deepest member can still have a counter.</summary>
    public override int DepthMax => (2 * OperationLimits.DepthMax) + 3;

    public override int? ElementBytes => DocumentPath.PositionBytes;

    public override ISweeper Sweeper { get; } = new Orphans();

    /// <summary>The longest scalar or array. Concurrent appends can exceed it, so a replacement takes more.</summary>
    public static int MemberBytesMax(OperationLimits limits) =>
        limits.IsForReplacement ? limits.OperationBytesMax : limits.RegisterBytesMax;

    public override ValueBuilder NewValue() => new DocumentBuilder();

    public override DataValue? TryReadAtOnce(ReadOnlySpan<ItemView> items, ReplicaTable table, KeyNotes? notes) =>
        SmallDocument.TryRead(items, table, notes);

    public override DataValue? TryReadLeaf(byte[] leaf) => PlainDocument.TryRead(leaf);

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

    /// <summary>A document exists only with a version, which comes before its members.</summary>
    public override bool CanMakeKeyExist(ReadOnlySpan<byte> path) => path[1] <= ItemPath.Value;

    public override bool MayShareIncrements(ItemTree tree, ReadOnlySpan<byte> path)
    {
        var holder = DocumentPath.HolderOf(path);
        if (holder.IsEmpty) return false;

        return DisputedWrites.In(tree) is not null || (holder.Length > 1 && RivalPlaces.Of(tree, DocumentPath.PlaceOf(path)).Count > 0);
    }

    public override DotSet? LimitOfRemoves(DotSet? observed, OperationStager stager) =>
        DocumentRules.In(stager.Settled.Features).LimitOfRemoves(observed);

    public override OwnNotes ReadOwnNotes(ItemTree tree, byte root, KeyNotes notes) => new DocumentNotes(tree, root, notes);

    public override IRemoveNotes NewRemoveNotes(OperationStager stager, DeltaBuilder delta, DotSet.Builder stagedClock) =>
        new SupersededVersions(stager, delta, stagedClock);

    public override void AddOwners(in ItemView item, DotSet.Builder owners)
    {
        if (!DocumentPath.MayHaveOwners(item.Path)) return;
        foreach (var owner in new DocumentItem(item.Payload).Owners) owners.Add(owner.Dots);
    }

    protected override bool IsContent(byte node, ReadOnlySpan<byte> payload) => DocumentItem.IsValid(node, payload);
}
