using System.Diagnostics;

namespace GossipCluster.Cli.Backup;

/// <summary>Counts keys, and reports their number every few seconds. Several threads may add.</summary>
internal sealed class KeyProgress(string done, Action<string> report)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Stopwatch _silent = Stopwatch.StartNew();

    public long Count { get; private set; }

    /// <summary>How many keys there are to do; null while that is unknown.</summary>
    public long? Total { get; set; }

    public static string KeysOf(long count) => count == 1 ? "1 key" : $"{count} keys";

    public static string KeysAre(long count) => count == 1 ? "1 key is" : $"{count} keys are";

    /// <summary>Such as "1 of 5 keys is".</summary>
    public static string KeysAre(long count, long total) => $"{count} of {KeysOf(total)} {(count == 1 || total == 1 ? "is" : "are")}";

    public void Add(int keys)
    {
        lock (_gate)
        {
            Count += keys;
            if (_silent.Elapsed < Interval) return;
            _silent.Restart();
            report(Total is null ? $"{KeysOf(Count)} {done}" : $"{Count} of {KeysOf(Total.Value)} {done}");
        }
    }
}
