using System.Runtime.InteropServices;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Hosting;
using Microsoft.Data.Sqlite;

namespace GossipCluster.Actors.Storage.Sqlite;

/// <summary>The items of a node's cold keys, in a SQLite file of their own. It exists from the first row on. Thread-safe.</summary>
/// <remarks>
/// A row never changes. Only snapshots say which rows exist, so a row that is left over can bring no key back. Only the storage writes,
/// while it has the lock of the data directory.
/// </remarks>
internal sealed class SqliteRowFile(StorageOptions options) : IRowFile, IDisposable
{
    public const string FileName = "values.db";

    // New rows wait for one step of a sweep.
    private const int DeletedAtOnce = 512;

    private readonly Lock _writing = new();
    private readonly Lock _starting = new();
    private readonly string _connectionString =
        new SqliteConnectionStringBuilder(SqliteDatabase.ConnectionString(options, FileName)) { Pooling = false }.ToString();

    private RowTable? _writer;
    private RowReaders? _readers;
    private bool _isClosed;
    private long _roomBytes = long.MaxValue;

    public string FullName => Path.Combine(Path.GetFullPath(options.DataDirectory), FileName);

    public bool Exists => File.Exists(FullName);

    /// <summary>The free space beyond the reserve, at the last measurement. Without one, there is no limit.</summary>
    public long RoomBytes => Volatile.Read(ref _roomBytes);

    private long FreeBytesMax => Math.Min(options.FreeBytesMax, new FileInfo(FullName).Length / 8);

    private RowTable Writer
    {
        get
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            return _writer ??= RowTable.ForWriting(_connectionString);
        }
    }

    public RowRead Read(long number)
    {
        var read = new TaskCompletionSource<RowRead>();
        Read([number], reads => read.SetResult(reads[0]));
        return read.Task.Wait(RowLoads.Patience) ? read.Task.Result : default;
    }

    /// <inheritdoc cref="RowReaders.Read"/>
    public void Read(long[] numbers, Action<RowRead[]> then)
    {
        lock (_starting)
        {
            if (_isClosed) then(new RowRead[numbers.Length]);
            else (_readers ??= new RowReaders(_connectionString)).Read(numbers, then);
        }
    }

    /// <summary>Blocks.</summary>
    public DiskRoom MeasureRoom()
    {
        var disk = DiskReserve.Measure(options.DataDirectory);
        Volatile.Write(ref _roomBytes, disk is var (free, total) ? Math.Max(0, free - DiskReserve.BytesOf(total)) : long.MaxValue);
        return Exists ? DiskReserve.RoomOf(disk) : DiskRoom.Enough;
    }

    /// <inheritdoc cref="RowTable.FindHighest"/>
    public long FindHighest()
    {
        lock (_writing) return Exists ? Writer.FindHighest() : 0;
    }

    /// <inheritdoc cref="RowTable.Write"/>
    public void Write(ReplicaAddress replica, IReadOnlyList<Record> rows)
    {
        lock (_writing) Writer.Write(replica, rows);
    }

    /// <summary>Deletes the rows of a replica below a number, except the needed ones, and returns free space. Blocks.</summary>
    public void Sweep(ReplicaAddress replica, IReadOnlyList<long> needed, long end)
    {
        if (!Exists) return;

        List<long> dead;
        lock (_writing) dead = Writer.NumbersOf(replica, end);

        List<long> kept = [.. needed];
        kept.Sort();
        dead.RemoveAll(number => CollectionsMarshal.AsSpan(kept).BinarySearch(number) >= 0);
        foreach (var numbers in dead.Chunk(DeletedAtOnce))
        {
            lock (_writing) Writer.Delete(numbers);
        }

        for (var hasMore = dead.Count > 0; hasMore;)
        {
            lock (_writing) hasMore = SqliteDatabase.Tidy(options, _connectionString, FreeBytesMax);
        }
    }

    /// <inheritdoc cref="ISnapshotStore.Scrub"/>
    public void Scrub()
    {
        lock (_writing)
        {
            if (Exists) SqliteDatabase.Scrub(options, _connectionString);
        }
    }

    /// <summary>Waits for a write that is running, so that it cannot replace a row of the next storage.</summary>
    public void Dispose()
    {
        lock (_starting)
        {
            _isClosed = true;
            _readers?.Dispose();
        }

        lock (_writing) _writer?.Dispose();
    }
}
