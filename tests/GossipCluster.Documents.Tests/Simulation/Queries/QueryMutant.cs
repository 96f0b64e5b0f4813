using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>A design of queries that is tempting and wrong.</summary>
public enum QueryMutant
{
    None,

    /// <summary>Every entry is a result, although another replica may have replaced its value.</summary>
    TrustCandidates,

    /// <summary>The first up-to-date primary answers for its partition.</summary>
    AskOneCopy,

    /// <summary>A key whose value is in the range appears at the position of its entry, which may be outdated.</summary>
    CheckOnlyRange,

    /// <summary>The next round begins after the greatest entry of any answer.</summary>
    ContinueAfterGreatest,

    /// <summary>A replica indexes only the version that wins there.</summary>
    IndexOnlyWinner,

    /// <summary>A query relies on the sums that single replicas have.</summary>
    TrustLocalSums,

    /// <summary>A query of an atomic bucket relies on a quorum of indexes.</summary>
    TrustQuorumForDecisions,

    /// <summary>The replica with the greatest clock answers alone, although another has concurrent changes.</summary>
    TrustGreatestClock,

    /// <summary>The proposer searches only its index, which lacks the earlier commands of the same decision.</summary>
    IgnoreDrafts,

    /// <summary>Each page takes the best plan, and goes on from the position that another plan has reached.</summary>
    PlanEachPage,

    /// <summary>A scan reads the present values, although it has paused.</summary>
    ForgetMoments,

    /// <summary>A scan along an index ends in the middle of the entries that are equal in its own order.</summary>
    EndInsideTies,
}

/// <summary>The rules of indexes, with one broken if the run asks for it.</summary>
internal sealed class SimIndexRules(QueryMutant mutant) : IndexRules
{
    public override bool TrustsOneCopy => mutant == QueryMutant.AskOneCopy;

    public override bool ComparesSums => mutant is not (QueryMutant.TrustLocalSums or QueryMutant.TrustGreatestClock);

    public override bool KeepsPlans => mutant != QueryMutant.PlanEachPage;

    public override bool KeepsMoments => mutant != QueryMutant.ForgetMoments;

    public override bool ReadsAllTies => mutant != QueryMutant.EndInsideTies;

    public override bool SearchesDrafts => mutant != QueryMutant.IgnoreDrafts;

    /// <summary>True to end each search after one entry, so that a few documents need many rounds.</summary>
    public bool HasShortSearches { get; init; }

    public override int SearchBytesMax => HasShortSearches ? 1 : base.SearchBytesMax;

    public override bool DecidesFirst => mutant != QueryMutant.TrustQuorumForDecisions;

    public override int CompleteCount(int limit) => mutant == QueryMutant.ContinueAfterGreatest ? int.MaxValue : limit;

    public override byte[]? PositionOf(byte[] ofEntry, byte[]? ofValue) => mutant switch
    {
        QueryMutant.TrustCandidates => ofEntry,
        QueryMutant.CheckOnlyRange when ofValue is not null => ofEntry,
        _ => ofValue,
    };

    public override bool Indexes(in ItemView version, ItemTree tree)
    {
        if (mutant != QueryMutant.IndexOnlyWinner) return true;
        foreach (ref readonly var other in tree.At(version.Path))
        {
            if (MemberVersion.Of(other).Timestamp > MemberVersion.Of(version).Timestamp) return false;
        }

        return true;
    }
}
