using GossipCluster.Core.Data.Types;

namespace GossipCluster.Documents.Data;

/// <summary>Limits what the guards and selectors of one edit read.</summary>
internal sealed class ReadBudget(OperationStager stager)
{
    /// <summary>The cost of visiting an element, beyond its text.</summary>
    public const int ElementBytes = 32;

    private readonly long _end = stager.GuardBytes + stager.Ids.Limits.WholeKeyBytesMax;

    public bool IsSpent => stager.GuardBytes > _end;

    public void Spend(long bytes) => stager.GuardBytes += bytes;

    public bool TrySpend(long bytes)
    {
        Spend(bytes);
        return !IsSpent;
    }
}
