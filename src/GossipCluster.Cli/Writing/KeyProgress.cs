namespace GossipCluster.Cli.Writing;

/// <summary>Counts keys, and reports their number every few seconds. Several threads may add.</summary>
internal sealed class KeyProgress(string done, Action<string> report, TimeProvider? clock = null)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly TimeProvider _clock = clock ?? TimeProvider.System;
    private long _reportedAt = (clock ?? TimeProvider.System).GetTimestamp();
    private int _endedPartitions;

    public long Count { get; private set; }

    /// <summary>How many keys there are to do; null while that is unknown.</summary>
    public long? Total { get; set; }

    /// <summary>How many partitions there are to do; null if the work does not go by partition.</summary>
    public int? PartitionCount { get; set; }

    public static string KeysOf(long count) => count == 1 ? "1 key" : $"{count} keys";

    public static string KeysAre(long count) => count == 1 ? "1 key is" : $"{count} keys are";

    /// <summary>Such as "1 of 5 keys is".</summary>
    public static string KeysAre(long count, long total) => $"{count} of {KeysOf(total)} {(count == 1 || total == 1 ? "is" : "are")}";

    /// <summary>So many keys need not be done.</summary>
    public void LeaveOut(int keys)
    {
        lock (_gate) Total -= keys;
    }

    /// <summary>Says every few seconds what is going on, during a step that counts no keys.</summary>
    public async Task DuringAsync(string sentence, Task step)
    {
        while (await Task.WhenAny(step, Task.Delay(Interval, _clock)) != step) report(sentence);
        await step;
    }

    public void EndPartition() => Interlocked.Increment(ref _endedPartitions);

    public void Add(int keys)
    {
        lock (_gate)
        {
            Count += keys;
            if (_clock.GetElapsedTime(_reportedAt) < Interval) return;

            _reportedAt = _clock.GetTimestamp();
            var amount = Total is null ? KeysOf(Count) : $"{Count} of {KeysOf(Total.Value)}";
            var partitions = PartitionCount is null ? string.Empty : $", {_endedPartitions} of {PartitionCount} partitions complete";
            report($"{amount} {done}{partitions}");
        }
    }
}
