using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Documents.Indexes;

/// <summary>The rules that make a query show what reads would show (see <c>PageCoordination</c>).</summary>
/// <remarks>Virtual only for the simulator, which breaks them one by one to prove that it detects each break.</remarks>
internal class IndexRules
{
    /// <summary>The unbroken rules.</summary>
    public static readonly IndexRules Default = new();

    /// <summary>The rules that a replica follows.</summary>
    public static IndexRules In(ReplicaOptions options) => options.Features.Find<IndexRules>() ?? Default;

    /// <summary>A version that loses on this replica is indexed too. It wins if another replica has removed the winner.</summary>
    public virtual bool Indexes(in ItemView version, ItemTree tree) => true;

    /// <summary>One copy of a partition can lack acknowledged writes.</summary>
    public virtual bool TrustsOneCopy => false;

    /// <summary>A quorum of copies can lack a decision of an atomic bucket.</summary>
    public virtual bool DecidesFirst => true;

    /// <summary>The sum of concurrent increments, or a pair of concurrent changes, may be in no index.</summary>
    public virtual bool ComparesSums => true;

    /// <summary>The work after which one search of a replica ends, in bytes of items. An entry counts as a lookup.</summary>
    public virtual int SearchBytesMax => 8 << 20;

    /// <summary>Earlier commands of the same decision are not in the index yet.</summary>
    public virtual bool SearchesDrafts => true;

    /// <summary>A position means nothing in the order of another plan.</summary>
    public virtual bool KeepsPlans => true;

    /// <summary>A scan pauses, so it must not see what is written meanwhile.</summary>
    public virtual bool KeepsMoments => true;

    /// <summary>Entries with the same first members are in another order than a scan, so it must read all of them.</summary>
    public virtual bool ReadsAllTies => true;

    /// <summary>If each answer has its first n entries, only the first n of all answers together have no gap.</summary>
    public virtual int CompleteCount(int limit) => limit;

    /// <summary>An entry only names a candidate. The value that a read shows decides whether and where the key appears.</summary>
    public virtual byte[]? PositionOf(byte[] ofEntry, byte[]? ofValue) => ofValue;
}
