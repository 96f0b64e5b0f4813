using Xunit;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>Long tests run only on request, because they take minutes.</summary>
public static class LongTests
{
    /// <summary>Whether GOSSIPCLUSTER_LONG is 1.</summary>
    public static bool AreOn => Environment.GetEnvironmentVariable("GOSSIPCLUSTER_LONG") == "1";

    /// <summary>Skips a long test unless GOSSIPCLUSTER_LONG is 1. Call this method first.</summary>
    public static void Require() => Assert.SkipUnless(AreOn, "This is a long test. To run it, set GOSSIPCLUSTER_LONG=1, as .ci/run does.");
}
