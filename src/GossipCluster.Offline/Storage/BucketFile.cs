using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Storage;

/// <summary>The rows of one bucket. Each has a checksum, because SQLite does not notice a wrong digit inside a value.</summary>
internal sealed class BucketFile(CopyFile file, string bucket) : IBucketFile
{
    public BucketIndexes Indexes { get; } = new(file, bucket);

    public BucketWrite Load()
    {
        var all = new BucketWrite(LoadState());
        foreach (var change in LoadRows("changes", StoredJson.Rows.Change)) all.Changes[change.Id] = change;

        var documents = file.Query("SELECT key, tag, json, checksum FROM documents WHERE bucket = ?1", IntactDocumentOf, bucket);
        foreach (var document in documents.OfType<TaggedDocument>()) all.Documents[document.Key] = document;
        return all;
    }

    public string? TextOf(string key) => file
        .Query("SELECT json FROM documents WHERE bucket = ?1 AND key = ?2 AND json NOT NULL", row => row.GetString(0), bucket, key)
        .FirstOrDefault();

    public void Commit(BucketWrite write) => file.InTransaction(() =>
    {
        var state = JsonSerializer.Serialize(write.State, StoredJson.Rows.BucketState);
        file.Execute(
            "INSERT INTO buckets VALUES (?1, ?2, ?3) ON CONFLICT DO UPDATE SET json = ?2, checksum = ?3", bucket, state, ChecksumOf(state));
        foreach (var (id, change) in write.Changes) Store(id, change);
        foreach (var (key, document) in write.Documents) Store(key, document);
        Indexes.Update(write.Documents);
    });

    public void Delete() => file.InTransaction(() =>
    {
        Indexes.Delete();
        file.Execute("UPDATE device SET removed_start = max(removed_start, ?1)", LoadState().Start);
        foreach (var table in (string[])["buckets", "changes", "documents"]) file.Execute($"DELETE FROM {table} WHERE bucket = ?1", bucket);
    });

    private static long ChecksumOf(string text) => BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private static long ChecksumOf(TaggedDocument document) => ChecksumOf($"{document.Key}{document.Tag:x16}{document.Json}");

    /// <summary>A damaged document counts as missing, so the next sync downloads it again.</summary>
    private static TaggedDocument? IntactDocumentOf(SqliteStatement row)
    {
        var document = new TaggedDocument(row.GetString(0), (ulong)row.GetInt64(1), row.IsDBNull(2) ? null : row.GetString(2));
        if (ChecksumOf(document) != row.GetInt64(3)) return null;
        return document.Json is null ? document : document with { Json = string.Empty };
    }

    /// <summary>The mark of a removed bucket stays. If the bucket is added again, its runs must start above the old ones.</summary>
    private BucketState LoadState() => LoadRows("buckets", StoredJson.Rows.BucketState).FirstOrDefault()
        ?? BucketState.New with { Start = file.NumberOf("SELECT removed_start FROM device") };

    private List<T> LoadRows<T>(string table, JsonTypeInfo<T> contract)
    {
        return file.Query($"SELECT json, checksum FROM {table} WHERE bucket = ?1", Parse, bucket);

        T Parse(SqliteStatement row)
        {
            var json = row.GetString(0);
            if (ChecksumOf(json) != row.GetInt64(1)) throw file.Damaged($"a row of the table '{table}' has a wrong checksum");
            return JsonSerializer.Deserialize(json, contract)!;
        }
    }

    private void Store(long id, Change? change)
    {
        var json = change is null ? null : JsonSerializer.Serialize(change, StoredJson.Rows.Change);
        if (json is null) file.Execute("DELETE FROM changes WHERE bucket = ?1 AND id = ?2", bucket, id);
        else file.Execute("REPLACE INTO changes VALUES (?1, ?2, ?3, ?4)", bucket, id, json, ChecksumOf(json));
    }

    private void Store(string key, TaggedDocument? document)
    {
        const string Replace = "REPLACE INTO documents (bucket, key, tag, json, checksum) VALUES (?1, ?2, ?3, ?4, ?5)";
        if (document is null) file.Execute("DELETE FROM documents WHERE bucket = ?1 AND key = ?2", bucket, key);
        else file.Execute(Replace, bucket, key, (long)document.Tag, document.Json, ChecksumOf(document));
    }
}
