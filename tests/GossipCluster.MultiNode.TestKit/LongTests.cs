using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Xunit;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>Long tests run only on request, because they take minutes.</summary>
/// <remarks>GOSSIPCLUSTER_LONG=1 turns them on. GOSSIPCLUSTER_FIFTH, from 1 to 5, then selects a fifth of them by their names.</remarks>
public static class LongTests
{
    private const int FifthCount = 5;

    /// <summary>Whether the current test runs in its long form.</summary>
    public static bool AreOn => AreRequested && IsInSelectedFifth;

    /// <summary>Whether long tests run, in whichever fifth.</summary>
    public static bool AreRequested => Environment.GetEnvironmentVariable("GOSSIPCLUSTER_LONG") == "1";

    private static bool IsInSelectedFifth
    {
        get
        {
            var selected = Environment.GetEnvironmentVariable("GOSSIPCLUSTER_FIFTH");
            if (string.IsNullOrEmpty(selected)) return true;

            var test = TestContext.Current.Test ?? throw new InvalidOperationException("Only a test can be long, not a fixture.");

            // Subclasses inherit the display names of their tests.
            return FifthOf($"{test.TestCase.TestClassName} {test.TestDisplayName}") == ParseFifth(selected);
        }
    }

    /// <summary>Skips a long test unless it is requested. Call this method first.</summary>
    /// <param name="inEveryFifth">True for the few tests that run whichever fifth is selected.</param>
    public static void Require(bool inEveryFifth = false)
    {
        Assert.SkipUnless(AreRequested, "This is not a quick test. To run it, set GOSSIPCLUSTER_LONG=1.");
        Assert.SkipUnless(inEveryFifth || IsInSelectedFifth, "This long test is in another fifth. To run all, use .ci/run --all.");
    }

    /// <summary>For code that starts a process or a server: makes the test slow, unless it is marked as quick or explicit.</summary>
    /// <remarks>A fixture cannot skip its tests in this way. Mark it as slow instead.</remarks>
    public static void RequireUnlessQuick()
    {
        if (TestContext.Current.Test is not { TestCase.Explicit: false } test) return;
        if (!test.Traits.ContainsKey("Quick")) Require(inEveryFifth: true);
    }

    /// <summary>How many random cases to run: a tenth in a plain <c>dotnet test</c>, and otherwise all.</summary>
    public static int Cases(int count) => AreRequested ? count : Math.Max(1, count / 10);

    /// <summary>The fifth of a test, from 1 to 5. It is the same in every process, and does not change when tests are added.</summary>
    public static int FifthOf(string name)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(name));
        return 1 + (int)(BinaryPrimitives.ReadUInt32BigEndian(hash) % FifthCount);
    }

    /// <summary>Reads the value of GOSSIPCLUSTER_FIFTH. A wrong value is an error, because it would skip all long tests.</summary>
    public static int ParseFifth(string text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var fifth) && fifth is >= 1 and <= FifthCount
            ? fifth
            : throw new FormatException($"GOSSIPCLUSTER_FIFTH must be a number from 1 to {FifthCount}, not '{text}'.");
}
