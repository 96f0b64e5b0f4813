namespace GossipCluster.Offline.Storage;

/// <content>The tables. Every later release must open each of these formats.</content>
internal sealed partial class CopyFile
{
    private const long ApplicationId = FileHeader.ApplicationId;
    private const long Format = 3;

    private const string Format1 = """
        CREATE TABLE device (name TEXT NOT NULL, removed_start INTEGER NOT NULL);
        CREATE TABLE buckets (bucket TEXT NOT NULL PRIMARY KEY, json TEXT NOT NULL, checksum INTEGER NOT NULL);
        CREATE TABLE changes (
          bucket TEXT NOT NULL, id INTEGER NOT NULL, json TEXT NOT NULL, checksum INTEGER NOT NULL, PRIMARY KEY (bucket, id));
        CREATE TABLE documents (
          bucket TEXT NOT NULL, key TEXT NOT NULL, tag INTEGER NOT NULL, json TEXT, checksum INTEGER NOT NULL, PRIMARY KEY (bucket, key));
        """;

    private const string AddedInFormat2 = """
        ALTER TABLE documents ADD COLUMN identity INTEGER;
        CREATE TABLE kept (
          bucket TEXT NOT NULL, id INTEGER NOT NULL, age INTEGER NOT NULL, bytes INTEGER NOT NULL, is_resent INTEGER NOT NULL,
          json TEXT NOT NULL, checksum INTEGER NOT NULL, PRIMARY KEY (bucket, id));
        CREATE TABLE reports (
          bucket TEXT NOT NULL, id INTEGER NOT NULL, json TEXT NOT NULL, checksum INTEGER NOT NULL, PRIMARY KEY (bucket, id));
        CREATE TABLE saved (
          bucket TEXT NOT NULL, id INTEGER NOT NULL, json TEXT NOT NULL, checksum INTEGER NOT NULL, document TEXT NOT NULL,
          PRIMARY KEY (bucket, id));
        CREATE TABLE members (id INTEGER PRIMARY KEY, bucket TEXT NOT NULL, pointer TEXT NOT NULL, ignores_case INTEGER NOT NULL);
        CREATE TABLE entries (
          member INTEGER NOT NULL, key TEXT NOT NULL, value BLOB NOT NULL, PRIMARY KEY (member, key, value)) WITHOUT ROWID;
        CREATE INDEX entries_by_value ON entries (member, value, key);
        ALTER TABLE device ADD COLUMN has_deletions INTEGER NOT NULL DEFAULT 0;
        """;

    private const string PendingTable = """
        CREATE TABLE IF NOT EXISTS pending (
          bucket TEXT NOT NULL, key TEXT NOT NULL, tag INTEGER NOT NULL, json TEXT, checksum INTEGER NOT NULL, identity INTEGER,
          PRIMARY KEY (bucket, key));
        """;

    private void CreateOrCheck(string newDevice)
    {
        if (NumberOf("PRAGMA application_id") == 0 && NumberOf("SELECT count(*) FROM sqlite_schema") == 0)
        {
            Execute($"PRAGMA application_id = {ApplicationId}; {Format1}");
            Execute("INSERT INTO device VALUES (?1, 0)", newDevice);
        }

        if (NumberOf("PRAGMA application_id") != ApplicationId) throw FileErrors.Foreign(_path);
        if (NumberOf("PRAGMA user_version") > Format)
            throw new InvalidDataException($"{_path} was written by a newer version of GossipCluster.Offline. Upgrade the application.");
        if (Query("PRAGMA integrity_check(1)", row => row.GetString(0)) is [not "ok" and var fault, ..]) throw Damaged(fault);
        if (NumberOf("SELECT count(*) FROM device") != 1) throw Damaged("the name of the device is missing");

        Execute(PendingTable);
        if (NumberOf("SELECT count(*) FROM sqlite_schema WHERE name = 'kept'") == 0) UpgradeToFormat2();

        // Format 2 has other bytes for the values in its indexes. The next query builds those that it needs.
        if (NumberOf("PRAGMA user_version") < Format) Execute($"DELETE FROM entries; DELETE FROM members; PRAGMA user_version = {Format}");
    }

    private void UpgradeToFormat2()
    {
        Execute(AddedInFormat2);

        // A damaged row throws, which undoes the upgrade.
        foreach (var bucket in Buckets()) new BucketFile(this, bucket).Load();
    }
}
