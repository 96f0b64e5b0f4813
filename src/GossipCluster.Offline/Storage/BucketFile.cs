using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Rules.Recovery;

namespace GossipCluster.Offline.Storage;

/// <summary>The rows of one bucket. Each has a checksum, because SQLite does not notice a wrong digit inside a value.</summary>
internal sealed class BucketFile(CopyFile file, string bucket) : IBucketFile
{
    public BucketIndexes Indexes { get; } = new(file, bucket);

    public BucketWrite Load()
    {
        var all = new BucketWrite(LoadState());
        foreach (var change in LoadRows("changes", StoredJson.Rows.Change)) all.Changes[change.Id] = change;
        foreach (var report in LoadRows("reports", StoredJson.Rows.FailureReport)) all.Reports[report.Place] = report;
        foreach (var saved in LoadRows("saved", StoredJson.Rows.SavedVersion)) all.Saved[saved.Id] = saved;
        LoadKept(all);
        foreach (var document in LoadDocuments("documents")) all.Documents[document.Key] = document;
        foreach (var document in LoadDocuments("pending")) all.Pending[document.Key] = document;
        return all;
    }

    public string? TextOf(string key) => file
        .Query("SELECT json FROM documents WHERE bucket = ?1 AND key = ?2 AND json NOT NULL", row => row.GetString(0), bucket, key)
        .FirstOrDefault();

    public string PendingTextOf(string key) =>
        file.Query("SELECT json FROM pending WHERE bucket = ?1 AND key = ?2", row => row.GetString(0), bucket, key).Single();

    public string SavedTextOf(long id) =>
        file.Query("SELECT document FROM saved WHERE bucket = ?1 AND id = ?2", row => row.GetString(0), bucket, id).Single();

    public IReadOnlyList<Change> KeptChanges(long firstId, long lastId)
    {
        const string Select = "SELECT json, checksum FROM kept WHERE bucket = ?1 AND id BETWEEN ?2 AND ?3 ORDER BY id";
        return [.. file.Query(Select, row => IntactRowOf(row, StoredJson.Rows.Change), bucket, firstId, lastId).OfType<Change>()];
    }

    public void Commit(BucketWrite write) => file.InTransaction(() =>
    {
        if (RemovesData(write)) file.NoteDeletion();

        var state = JsonSerializer.Serialize(write.State, StoredJson.Rows.BucketState);
        file.Execute(
            "INSERT INTO buckets VALUES (?1, ?2, ?3) ON CONFLICT DO UPDATE SET json = ?2, checksum = ?3", bucket, state, ChecksumOf(state));
        foreach (var (id, change) in write.Changes) Store("changes", id, change, StoredJson.Rows.Change);
        foreach (var (id, report) in write.Reports) Store("reports", id, report, StoredJson.Rows.FailureReport);
        foreach (var (id, kept) in write.Kept) Store(id, kept);
        foreach (var (id, saved) in write.Saved) Store(id, saved);
        foreach (var (key, document) in write.Pending) Store("pending", key, document);
        foreach (var (key, document) in write.Documents) Confirm(key, document, wasPending: write.Published.Contains(key));
        Indexes.Update(write.Documents, TextOf);
    });

    public void Delete() => file.InTransaction(() =>
    {
        file.NoteDeletion();
        Indexes.Delete();
        file.Execute("UPDATE device SET removed_start = max(removed_start, ?1)", LoadState().Start);
        string[] tables = ["buckets", "changes", "documents", "kept", "pending", "reports", "saved"];
        foreach (var table in tables) file.Execute($"DELETE FROM {table} WHERE bucket = ?1", bucket);
    });

    private static long ChecksumOf(string text) => BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private static long ChecksumOf(TaggedDocument document) =>
        ChecksumOf($"{document.Key}{document.Tag:x16}{document.Json}{document.Identity:x8}");

    private static T? IntactRowOf<T>(SqliteStatement row, JsonTypeInfo<T> contract)
    {
        var json = row.GetString(0);
        return ChecksumOf(json) == row.GetInt64(1) ? JsonSerializer.Deserialize(json, contract) : default;
    }

    /// <summary>A damaged document counts as missing, so the next sync downloads it again.</summary>
    private static TaggedDocument? IntactDocumentOf(SqliteStatement row)
    {
        var document = new TaggedDocument(row.GetString(0), (ulong)row.GetInt64(1), row.IsDBNull(2) ? null : row.GetString(2))
        {
            Identity = row.IsDBNull(4) ? null : (uint)row.GetInt64(4),
        };
        if (ChecksumOf(document) != row.GetInt64(3)) return null;
        return document.Json is null ? document : document with { Json = BucketWrite.StoredText };
    }

    /// <summary>The mark of a removed bucket stays. If the bucket is added again, its runs must start above the old ones.</summary>
    private BucketState LoadState() => LoadRows("buckets", StoredJson.Rows.BucketState).FirstOrDefault()
        ?? BucketState.New with { Start = file.NumberOf("SELECT removed_start FROM device") };

    private List<T> LoadRows<T>(string table, JsonTypeInfo<T> contract, string condition = "TRUE") => file.Query(
        $"SELECT json, checksum FROM {table} WHERE bucket = ?1 AND {condition}",
        row => IntactRowOf(row, contract) ?? throw file.Damaged($"a row of the table '{table}' has a wrong checksum"),
        bucket);

    private IEnumerable<TaggedDocument> LoadDocuments(string table) => file
        .Query($"SELECT key, tag, json, checksum, identity FROM {table} WHERE bucket = ?1", IntactDocumentOf, bucket)
        .OfType<TaggedDocument>();

    private void LoadKept(BucketWrite all)
    {
        var sizes = file.Query(
            "SELECT id, age, bytes FROM kept WHERE bucket = ?1", row => (row.GetInt64(0), row.GetInt64(1), row.GetInt64(2)), bucket);
        var resent = LoadRows("kept", StoredJson.Rows.Change, "is_resent").ToDictionary(change => change.Id);
        foreach (var (id, age, bytes) in sizes) all.Kept[id] = new KeptChange(TimeSpan.FromTicks(age), bytes, resent.GetValueOrDefault(id));
    }

    /// <summary>Dropping an applied change removes nothing while its documents exist. So a till that only sells needs no rewrite.</summary>
    private bool RemovesData(BucketWrite write)
    {
        if (write.Documents.ContainsValue(null) || write.Pending.ContainsValue(null)) return true;
        if (write.Saved.ContainsValue(null) || write.Reports.ContainsValue(null)) return true;
        if (DeletedChanges("changes", write.Changes).Any(change => change is not { HasFailed: false })) return true;

        return DeletedChanges("kept", write.Kept).Any(change => change is null || change.Steps.Any(step => TextOf(step.Key) is null));
    }

    /// <summary>The stored changes that a write is about to delete. A damaged one is null.</summary>
    private IEnumerable<Change?> DeletedChanges<T>(string table, SortedDictionary<long, T?> written)
    {
        var select = $"SELECT json, checksum FROM {table} WHERE bucket = ?1 AND id = ?2";
        var ids = written.Where(row => row.Value is null).Select(row => row.Key);
        return ids.SelectMany(id => file.Query(select, row => IntactRowOf(row, StoredJson.Rows.Change), bucket, id));
    }

    private void DeleteRow(string table, long id) => file.Execute($"DELETE FROM {table} WHERE bucket = ?1 AND id = ?2", bucket, id);

    private void Store<T>(string table, long id, T? row, JsonTypeInfo<T> contract)
    {
        var json = row is null ? null : JsonSerializer.Serialize(row, contract);
        if (json is null) DeleteRow(table, id);
        else file.Execute($"REPLACE INTO {table} VALUES (?1, ?2, ?3, ?4)", bucket, id, json, ChecksumOf(json));
    }

    private void Store(long id, KeptChange? kept)
    {
        const string Replace = "REPLACE INTO kept VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)";
        var json = kept is null ? null : JsonSerializer.Serialize(kept.Change!, StoredJson.Rows.Change);
        if (json is null) DeleteRow("kept", id);
        else file.Execute(Replace, bucket, id, kept!.Age.Ticks, kept.Bytes, kept.IsResent ? 1L : 0L, json, ChecksumOf(json));
    }

    private void Store(long id, SavedVersion? saved)
    {
        var json = saved is null ? null : JsonSerializer.Serialize(saved, StoredJson.Rows.SavedVersion);
        if (json is null) DeleteRow("saved", id);
        else file.Execute("REPLACE INTO saved VALUES (?1, ?2, ?3, ?4, ?5)", bucket, id, json, ChecksumOf(json), saved!.Json);
    }

    private void Confirm(string key, TaggedDocument? document, bool wasPending)
    {
        const string Move = "REPLACE INTO documents SELECT * FROM pending WHERE bucket = ?1 AND key = ?2";
        if (document?.Json is BucketWrite.StoredText) file.Execute(Move, bucket, key);
        else Store("documents", key, document);
        if (wasPending) Store("pending", key, document: null);
    }

    private void Store(string table, string key, TaggedDocument? document)
    {
        var replace = $"REPLACE INTO {table} VALUES (?1, ?2, ?3, ?4, ?5, ?6)";
        if (document is null) file.Execute($"DELETE FROM {table} WHERE bucket = ?1 AND key = ?2", bucket, key);
        else file.Execute(replace, bucket, key, (long)document.Tag, document.Json, ChecksumOf(document), (long?)document.Identity);
    }
}
