using GossipCluster.Core.Data.Types;

namespace GossipCluster.Documents.Indexes;

/// <summary>The tuples of one key in one index.</summary>
/// <param name="Tuples">In order, and each once.</param>
/// <param name="NeedsRead">False if there is no tuple, or one that has the whole values that this replica shows at any time.</param>
internal readonly record struct KeyTuples(List<byte[]> Tuples, bool NeedsRead)
{
    /// <summary>True if a merge can give the member a value that no replica has: see <see cref="ReplicaIndex.HasSums"/>.</summary>
    public bool HasSums { get; init; }
}

/// <summary>The texts from which the tuples of a key follow. If a write leaves them as they are, the index stays too.</summary>
internal sealed class KeyTexts
{
    /// <summary>An excerpt for the present, and for each time at which items expire. It is empty while there is no value.</summary>
    public List<ReadOnlyMemory<byte>> Shown { get; } = new(1);

    /// <inheritdoc cref="MemberItems.TextsOf"/>
    public List<ReadOnlyMemory<byte>> Versions { get; set; } = [];

    public bool MayExist { get; init; }

    public bool HasIncrements { get; set; }

    public bool IsSameAs(KeyTexts other) =>
        MayExist == other.MayExist && HasIncrements == other.HasIncrements
        && Shown.SequenceEqual(other.Shown, ElementList.ByContent) && Versions.SequenceEqual(other.Versions, ElementList.ByContent);
}
