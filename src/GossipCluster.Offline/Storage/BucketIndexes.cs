using System.Diagnostics;
using System.Text;
using GossipCluster.Client.Queries;
using GossipCluster.Json.Conditions;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Queries;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Storage;

/// <summary>The indexes of one bucket. They change in the same transaction as its documents.</summary>
/// <remarks>
/// An index of SQLite on a JSON expression would round decimals, compare times as text, and not reach into arrays. So a table has the
/// values as bytes that sort as on a node. A copy is small enough to build an index on demand, so the application declares none. The cost
/// is that the first query of a member reads the whole bucket.
/// </remarks>
internal sealed class BucketIndexes(CopyFile file, string bucket) : IBucketIndexes
{
    public const int CountMax = 32;

    private const string EntriesInRange = "FROM entries WHERE member = ?1 AND value >= ?2 AND value < ?3";
    private const string KeysInRange = "FROM documents WHERE bucket = ?1 AND key >= CAST(?2 AS TEXT) AND key < CAST(?3 AS TEXT)";

    private static readonly ValueSet Texts = ValueSet.WithPrefix([IndexValue.Text]);

    private readonly HashSet<Subject> _usedSinceOpen = [];
    private Dictionary<Subject, long>? _ids;
    private HashSet<string>? _tooLargeKeys;

    private Dictionary<Subject, long> Ids => _ids ??= LoadIds();

    public bool Has(Subject subject) => subject == Subject.Key || Ids.ContainsKey(subject);

    public void Prepare(IReadOnlyList<Subject> subjects, Func<string, bool> isIntact)
    {
        _usedSinceOpen.UnionWith(subjects.Where(Ids.ContainsKey));
        var added = subjects.Where(IsMissing).Distinct().Take(CountMax - _usedSinceOpen.Count).ToList();
        if (added.Count == 0) return;

        try
        {
            file.InTransaction(() => Build(added, isIntact));
            _usedSinceOpen.UnionWith(added);
        }
        catch (IOException failed)
        {
            // Reads must work on a full disk. The query tests the documents instead.
            Trace.TraceWarning($"An index of the offline bucket '{bucket}' was not built: {failed.Message}");
        }
        finally
        {
            _ids = null;
        }
    }

    public long Count(Subject subject, ValueSet values, long limit)
    {
        var sql = subject == Subject.Key
            ? $"SELECT count(*) FROM (SELECT 1 {KeysInRange} LIMIT ?4)"
            : $"SELECT count(*) FROM (SELECT 1 {EntriesInRange} LIMIT ?4)";
        long count = 0;
        foreach (var range in RangesOf(subject, values)) count += file.NumberOf(sql, [.. range, limit - count]);
        return count;
    }

    public IEnumerable<(byte[] Value, string Key)> Scan(Subject subject, ValueSet values, bool descends = false)
    {
        var direction = descends ? "DESC" : "ASC";
        var ranges = descends ? RangesOf(subject, values).Reverse() : RangesOf(subject, values);
        if (subject == Subject.Key)
        {
            var keys = ranges.SelectMany(range => file.Rows($"SELECT key {KeysInRange} ORDER BY key {direction}", range));
            return keys.Select(row => row.GetString(0)).Select(key => (Operand.OfKey.PrefixOf(key), key));
        }

        var sql = $"SELECT value, key {EntriesInRange} ORDER BY value {direction}, key {direction}";
        return ranges.SelectMany(range => file.Rows(sql, range)).Select(row => (row.GetBytes(0).ToArray(), row.GetString(1)));
    }

    public List<byte[]> ValuesOf(Subject subject, string key) =>
        file.Query("SELECT value FROM entries WHERE member = ?1 AND key = ?2", row => row.GetBytes(0).ToArray(), Ids[subject], key);

    public IEnumerable<string> TooLargeKeys()
    {
        _tooLargeKeys ??= [.. file.Query("SELECT key FROM documents WHERE bucket = ?1 AND json IS NULL", row => row.GetString(0), bucket)];
        return _tooLargeKeys;
    }

    /// <summary>Takes the documents of a transaction. Null deletes one. The file has them already.</summary>
    public void Update(Dictionary<string, TaggedDocument?> documents, Func<string, string?> textOf)
    {
        foreach (var (key, document) in documents)
        {
            if (document is { Json: null }) _tooLargeKeys?.Add(key);
            foreach (var id in Ids.Values) file.Execute("DELETE FROM entries WHERE member = ?1 AND key = ?2", id, key);
            if (Ids.Count > 0 && document?.Json is { } text) AddEntries(key, text is BucketWrite.StoredText ? textOf(key)! : text, Ids);
        }
    }

    public void Delete()
    {
        foreach (var id in Ids.Values) Delete(id);
        _ids = null;
    }

    /// <summary>A computed value gets no index. The query reads the documents for it.</summary>
    private bool IsMissing(Subject subject) => !Has(subject) && !subject.IsComputed;

    /// <summary>The first three values of a statement, for each range. A key is stored whole, and without the byte of its kind.</summary>
    private IEnumerable<object?[]> RangesOf(Subject subject, ValueSet values) => subject == Subject.Key
        ? values.Intersect(Texts).Ranges
            .Select(range => new object?[] { bucket, IndexValue.TextIn(range.Low), IndexValue.TextIn(range.High) })
        : values.Kept().Ranges.Select(range => new object?[] { Ids[subject], range.Low, range.High });

    private Dictionary<Subject, long> LoadIds() => file
        .Rows("SELECT pointer, ignores_case, id FROM members WHERE bucket = ?1", bucket)
        .ToDictionary(row => new Subject(row.GetString(0), IgnoresCase: row.GetInt64(1) != 0), row => row.GetInt64(2));

    private void Build(List<Subject> added, Func<string, bool> isIntact)
    {
        var unused = Ids.Where(index => !_usedSinceOpen.Contains(index.Key)).Select(index => index.Value).Order();
        foreach (var id in unused.Take(Ids.Count + added.Count - CountMax)) Delete(id);

        const string Insert = "INSERT INTO members VALUES (NULL, ?1, ?2, ?3) RETURNING id";
        var ids = added.ToDictionary(one => one, one => file.NumberOf(Insert, bucket, one.Pointer, one.IgnoresCase ? 1 : 0));
        foreach (var row in file.Rows("SELECT key, json FROM documents WHERE bucket = ?1 AND json NOT NULL", bucket))
        {
            var key = row.GetString(0);
            if (isIntact(key)) AddEntries(key, row.GetString(1), ids);
        }
    }

    private void AddEntries(string key, string text, Dictionary<Subject, long> ids)
    {
        var json = Encoding.UTF8.GetBytes(text);
        foreach (var (subject, id) in ids)
        {
            foreach (var value in subject.ToOperand().ValuesIn(name: [], json))
                file.Execute("INSERT OR IGNORE INTO entries VALUES (?1, ?2, ?3)", id, key, IndexValue.Kept(value).ToArray());
        }
    }

    private void Delete(long id)
    {
        file.Execute("DELETE FROM entries WHERE member = ?1", id);
        file.Execute("DELETE FROM members WHERE id = ?1", id);
    }
}
