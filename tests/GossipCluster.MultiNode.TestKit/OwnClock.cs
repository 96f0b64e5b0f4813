using System.Globalization;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>A clock for one node process that a test can set, with libfaketime. Monotonic time does not change.</summary>
public sealed class OwnClock : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    /// <summary>Starts with this offset.</summary>
    public OwnClock(TimeSpan offset) => Set(offset);

    /// <summary>Environment variables for the node process.</summary>
    public IReadOnlyDictionary<string, string> Environment => new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["LD_PRELOAD"] = Platform.RequireFakeTime(),
        ["FAKETIME_TIMESTAMP_FILE"] = _file,
        ["FAKETIME_NO_CACHE"] = "1",
        ["FAKETIME_DONT_FAKE_MONOTONIC"] = "1",

        // Turns off a workaround in libfaketime for timed waits. With it, an idle node keeps a processor busy.
        ["FAKETIME_FORCE_MONOTONIC_FIX"] = "0",
    };

    /// <summary>Skips the test if libfaketime is not installed.</summary>
    public static void Require() => Platform.RequireFakeTime();

    /// <summary>Makes the clock jump to this offset.</summary>
    public void Set(TimeSpan offset)
    {
        // The process can read the file at any time, so replace it atomically.
        var next = _file + ".next";
        File.WriteAllText(next, string.Create(CultureInfo.InvariantCulture, $"{(offset < TimeSpan.Zero ? "-" : "+")}{(long)offset.Duration().TotalSeconds}\n"));
        File.Move(next, _file, overwrite: true);
    }

    /// <inheritdoc/>
    public void Dispose() => File.Delete(_file);
}
