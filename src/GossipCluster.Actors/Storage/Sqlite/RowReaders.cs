using System.Collections.Concurrent;
using GossipCluster.Core.Data.Items;
using Microsoft.Data.Sqlite;

namespace GossipCluster.Actors.Storage.Sqlite;

/// <summary>Threads that read rows, each with its own connection. A read blocks, so it must not take a thread of the pool.</summary>
internal sealed class RowReaders : IDisposable
{
    // A disk serves several reads in the time of one.
    private const int ThreadCount = 8;

    // While the disk hangs, further reads fail at once, and other nodes serve their requests.
    private const int WaitingMax = 4096;

    private readonly BlockingCollection<(long[] Numbers, Action<RowRead[]> Then)> _waiting = new(WaitingMax);
    private readonly string _connectionString;

    public RowReaders(string connectionString)
    {
        _connectionString = connectionString;
        for (var count = 0; count < ThreadCount; count++) new Thread(Run) { IsBackground = true, Name = "row-reader" }.Start();
    }

    /// <summary>The action may run on any thread, and must not block.</summary>
    public void Read(long[] numbers, Action<RowRead[]> then)
    {
        if (!_waiting.TryAdd((numbers, then))) then(new RowRead[numbers.Length]);
    }

    /// <summary>The threads end after the reads that wait. A hanging disk must not delay the stop of the node.</summary>
    public void Dispose() => _waiting.CompleteAdding();

    private void Run()
    {
        RowTable? table = null;
        foreach (var (numbers, then) in _waiting.GetConsumingEnumerable())
        {
            var reads = new RowRead[numbers.Length];
            try
            {
                table ??= RowTable.ForReading(_connectionString);
                for (var index = 0; index < numbers.Length; index++) reads[index] = table.Read(numbers[index]);
            }
            catch (Exception error) when (error is SqliteException or IOException or OutOfMemoryException)
            {
                // The remaining reads have failed. The shard counts them, and other nodes serve their requests.
                table?.Dispose();
                table = null;
            }

            then(reads);
        }

        table?.Dispose();
    }
}
