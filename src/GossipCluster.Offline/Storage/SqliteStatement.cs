using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using static GossipCluster.Offline.Storage.SqliteApi;

namespace GossipCluster.Offline.Storage;

/// <summary>A prepared statement, and the row at which it stands. Its <see cref="SqliteDatabase"/> owns it.</summary>
internal readonly record struct SqliteStatement(nint Handle)
{
    public bool IsDBNull(int column) => sqlite3_column_type(Handle, column) == NullType;

    public long GetInt64(int column) => sqlite3_column_int64(Handle, column);

    public string GetString(int column) => Encoding.UTF8.GetString(GetBytes(column));

    /// <summary>The bytes are valid until the next row.</summary>
    public unsafe ReadOnlySpan<byte> GetBytes(int column) => new(sqlite3_column_blob(Handle, column), sqlite3_column_bytes(Handle, column));

    /// <summary>Returns SQLite's result code.</summary>
    public int Bind(int place, object? value) => value switch
    {
        null => sqlite3_bind_null(Handle, place),
        int number => sqlite3_bind_int64(Handle, place, number),
        long number => sqlite3_bind_int64(Handle, place, number),
        string text => BindText(place, Encoding.UTF8.GetBytes(text)),
        byte[] bytes => sqlite3_bind_blob(Handle, place, in StartOf(bytes), bytes.Length, Transient),
        _ => throw new UnreachableException($"SQLite has no type for {value.GetType().Name}."),
    };

    /// <summary>An empty array needs an address too, because SQLite stores a null pointer as NULL.</summary>
    private static ref byte StartOf(byte[] bytes) => ref MemoryMarshal.GetArrayDataReference(bytes);

    private int BindText(int place, byte[] utf8) => sqlite3_bind_text(Handle, place, in StartOf(utf8), utf8.Length, Transient);
}
