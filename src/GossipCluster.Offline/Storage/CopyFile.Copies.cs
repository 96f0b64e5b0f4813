using System.Diagnostics;
using System.Security.Cryptography;

namespace GossipCluster.Offline.Storage;

/// <content>Backups, and the copies that replace the file to encrypt or compact it.</content>
internal sealed partial class CopyFile
{
    private string ReplacementPath => $"{_path}-new";

    /// <summary>False for a file of version 0.5, which keeps its free pages with their old contents.</summary>
    private bool Shrinks => NumberOf("PRAGMA auto_vacuum") != 0;

    /// <summary>Writes a backup that has the same key.</summary>
    public void CopyTo(string path)
    {
        // A crash must not leave a part of a backup under the final name.
        var partial = $"{Path.GetFullPath(path)}.{Guid.NewGuid():N}.partial";
        try
        {
            WriteFile(partial, empty => WriteCopy(empty, _key), _key);
            File.Move(partial, path);
        }
        finally
        {
            File.Delete(partial);
        }
    }

    /// <summary>Gives the file this key, unless it has it already.</summary>
    public void Encrypt(FileKey key)
    {
        if (key != _key) Rewrite(key);
    }

    /// <summary>Makes <see cref="TryCompact"/> due, even after a crash. Call it in the transaction that removes data.</summary>
    public void NoteDeletion() => Execute("UPDATE device SET has_deletions = 1 WHERE NOT has_deletions");

    /// <summary>Rewrites the file if it may have fragments of deleted rows. After a failure, the next call tries again.</summary>
    /// <remarks>SQLite overwrites a deleted row, but not what it has left behind when it moved the row between pages.</remarks>
    public void TryCompact()
    {
        try
        {
            if (!Shrinks || NumberOf("SELECT has_deletions FROM device") != 0) Rewrite(_key);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            // A device must keep working if its disk has no room for a second file.
            Trace.TraceWarning($"{_path} was not compacted: {failed.Message}");
        }
    }

    private void Rewrite(FileKey? key) => ReplaceBy(empty => WriteCopy(empty, key), key);

    /// <summary>A crash leaves the old file or the new one, and both are complete.</summary>
    private void ReplaceBy(Action<string> fill, FileKey? key)
    {
        try
        {
            DeleteReplacement();
            WriteFile(ReplacementPath, fill, key);
            Disconnect();
            File.Delete($"{_path}-journal");
            File.Move(ReplacementPath, _path, overwrite: true);
            _key = key;
        }
        finally
        {
            DeleteReplacement();
        }

        // This always writes. SQLite flushes the folder for its first journal, which also makes the move durable.
        InTransaction(() => Execute($"UPDATE device SET has_deletions = 0; PRAGMA application_id = {ApplicationId}"));
    }

    private void WriteCopy(string path, FileKey? key)
    {
        if (!Shrinks) Execute(MakeShrinking);
        Database.CopyInto(path, key);
    }

    private void WriteFile(string path, Action<string> fill, FileKey? key)
    {
        FilePermissions.CreateLike(_path, path);
        fill(path);
        if (FileKey.OfFile(path, key) != key) throw new CryptographicException("The library sqlite3mc of this application cannot encrypt.");

        using var written = File.OpenWrite(path);
        written.Flush(flushToDisk: true);
    }

    private void DeleteReplacement()
    {
        File.Delete(ReplacementPath);
        File.Delete($"{ReplacementPath}-journal");
    }
}
