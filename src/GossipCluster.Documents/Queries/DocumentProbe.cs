using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Queries;

/// <summary>Tests stored documents for a plan. It reads only the members that the plan needs.</summary>
internal sealed class DocumentProbe(QueryPlan plan, long now, Slicer slicer)
{
    // The work of finding and unpacking a key.
    private const int ReadBytes = 1024;

    // The test of one document cannot pause. A few tests are allowed at any size.
    private const int TestedBytesMax = 16 << 20;
    private const int FewTests = 8;

    private ExcerptReader? _excerpts;

    public static IHasMembers? TypeOf(ItemTree tree) => tree.IsEmpty ? null : ItemLayout.Of(tree.Type) as IHasMembers;

    /// <summary>Its JSON is empty if the key has no value.</summary>
    public Sliced<Excerpt> Read(ItemTree tree, IHasMembers type, ReplicaTable table)
    {
        _excerpts ??= type.ReaderOf(plan.Members);
        return _excerpts.Read(tree, table, now, slicer);
    }

    public bool IsTooLarge(ReadOnlyMemory<byte> excerpt) => plan.Weight > FewTests && (long)excerpt.Length * plan.Weight > TestedBytesMax;

    /// <summary>Null if the document does not match, or is damaged.</summary>
    public byte[]? PositionOf(Key key, ReadOnlyMemory<byte> excerpt)
    {
        try
        {
            return plan.PositionOf(key.NameBytes, excerpt);
        }
        catch (Exception error) when (TupleFinder.IsDamage(error))
        {
            return null;
        }
    }

    public long WorkOf(ItemTree tree, ReadOnlyMemory<byte> excerpt) =>
        ReadBytes + tree.ByteCount + ((plan.Weight - 1L) * (excerpt.Length + Slicer.LookupBytes));
}
