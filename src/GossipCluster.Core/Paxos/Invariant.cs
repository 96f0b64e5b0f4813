using System.Diagnostics.CodeAnalysis;

namespace GossipCluster.Core.Paxos;

/// <summary>States what must be true if the code and the data are correct.</summary>
internal static class Invariant
{
    /// <exception cref="BrokenInvariantException">The condition is false. The replica must take part in no further decision.</exception>
    public static void Require([DoesNotReturnIf(false)] bool condition, string invariant)
    {
        if (!condition) throw new BrokenInvariantException(invariant);
    }
}

/// <summary>A bug or damaged data has broken an invariant of decisions.</summary>
/// <param name="invariant">What should have been true.</param>
public sealed class BrokenInvariantException(string invariant) : Exception(invariant);
