using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Data.Types;

/// <summary>The terms on which a primary uses rights to limits (see <c>Escrow</c>).</summary>
/// <param name="Ring">The version of its ring. Only rights from this version can be used.</param>
internal sealed record Tenure(long Ring)
{
    /// <summary>True until its census in this ring has ended. Rights from other rings then count as sold, because they may be.</summary>
    public bool IsBeforeCensus { get; init; }

    /// <summary>The end of the names of the own accounts that it knows completely; empty if it knows all of them.</summary>
    /// <remarks>Without any census, it may lack its own last sales. It then sells from a new account.</remarks>
    public string AccountSuffix { get; init; } = string.Empty;

    public bool Knows(LimitAccount own) => own.Name.EndsWith(AccountSuffix, StringComparison.Ordinal);
}

/// <summary>Rights that a census has shown to be over, and that their owners can no longer give back.</summary>
/// <param name="Before">Changes that were made before any member had left the present ring.</param>
/// <param name="Primaries">The present primaries. They give back their rights themselves.</param>
internal sealed record EndedRights(DotSet Before, IReadOnlyList<NodeName> Primaries);
