using System.Buffers.Binary;

namespace GossipCluster.Offline.Storage;

/// <summary>The first bytes of a file, as SQLite's file format defines them.</summary>
/// <remarks>They are checked before SQLite opens a file, because it may delete the journal and the log beside any file.</remarks>
internal static class FileHeader
{
    public const int ApplicationId = 0x47434F46; // "GCOF"

    private const int Bytes = 100;
    private const int WriteVersionAt = 18, SchemaChangesAt = 40, ApplicationIdAt = 68;
    private const byte WithJournal = 1;

    /// <summary>What is missing reads as zeros.</summary>
    public static byte[] Of(string path)
    {
        var header = new byte[Bytes];
        if (!File.Exists(path)) return header;

        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        _ = file.ReadAtLeast(header, Bytes, throwOnEndOfStream: false);
        return header;
    }

    /// <summary>True for a copy that is not encrypted, and for what a crash leaves of a new one.</summary>
    public static bool IsOfPlainCopy(ReadOnlySpan<byte> header)
    {
        if (!header.ContainsAnyExcept((byte)0)) return true;
        if (!header.StartsWith("SQLite format 3\0"u8)) return false;

        var application = BinaryPrimitives.ReadInt32BigEndian(header[ApplicationIdAt..]);
        var hasNoTables = BinaryPrimitives.ReadInt32BigEndian(header[SchemaChangesAt..]) == 0;
        return application == ApplicationId || (application == 0 && hasNoTables && header[WriteVersionAt] == WithJournal);
    }
}
