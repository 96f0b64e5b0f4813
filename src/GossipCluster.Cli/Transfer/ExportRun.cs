using System.Runtime.CompilerServices;
using GossipCluster.Cli.Palettes;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;

namespace GossipCluster.Cli.Transfer;

/// <summary>Lists keys, reads them, and writes them out.</summary>
/// <param name="node">A node of the cluster.</param>
/// <param name="type">The bucket type.</param>
/// <param name="bucket">The bucket; null for all.</param>
/// <param name="prefix">What the keys start with.</param>
/// <param name="progress">Receives sentences about the progress.</param>
internal sealed class ExportRun(GossipClusterClient node, StoredType type, string? bucket, string prefix, Action<string> progress)
{
    private readonly KeyProgress _exported = new("exported", progress);
    private readonly Dictionary<string, PropertySet> _bucketProps = new(StringComparer.Ordinal);
    private string? _consequence;
    private string _advice = " Run it again.";

    /// <summary>What is done and what to do, if the run ends now; null before it has begun.</summary>
    public string? State =>
        _consequence is null ? null : $"The export has stopped after {KeyProgress.KeysOf(_exported.Count)}. {_consequence}{_advice}";

    /// <summary>Writes CSV if the name ends with .csv, otherwise JSON Lines. Returns the number of keys.</summary>
    public async Task<long> ToFileAsync(string path, CancellationToken cancel)
    {
        RequireTextName(path);
        var (isCsv, datatype) = (path.EndsWith(".csv", StringComparison.OrdinalIgnoreCase), type.IsRedis ? "string" : type.Datatype);
        if (isCsv && !CsvValue.IsFlat(datatype))
            throw new CommandException($"A {datatype} does not fit into a cell. Use JSON Lines: --file NAME.jsonl", ExitCode.Usage);
        using var file = new WholeFile(path);
        _consequence = $"Nothing was written to {path}.";
        await ReadBucketPropertiesAsync(cancel);
        long count;
        using (var csv = isCsv ? new CsvKeyWriter(file.Text, datatype, SchemaColumns()) : null)
        {
            count = await WriteAsync(csv is null ? key => file.Text.WriteLine(JsonLinesWriter.LineOf(key)) : csv.Write, cancel);
        }

        file.Complete();
        return count;
    }

    /// <summary>Writes JSON Lines to a stream, which cannot be taken back.</summary>
    /// <remarks>The last line stays open until the next one follows. So the output of a killed process is not valid JSON.</remarks>
    public async Task ToOutputAsync(TextWriter lines, CancellationToken cancel)
    {
        _consequence = "The output lacks the others.";
        var endOfLast = string.Empty;
        try
        {
            await ReadBucketPropertiesAsync(cancel);
            await WriteAsync(key =>
            {
                var line = JsonOutput.Of(Printable.Line(JsonLinesWriter.LineOf(key)));
                lines.Write(string.Concat(endOfLast, line.AsSpan(..^1)));
                endOfLast = $"}}{lines.NewLine}";
            }, cancel);
        }
        catch
        {
            await lines.WriteLineAsync(endOfLast + JsonLinesWriter.Incomplete);
            throw;
        }

        await lines.WriteAsync(endOfLast);
    }

    /// <summary>Other programs go by the name of a file, and could not open JSON Lines under these.</summary>
    private static void RequireTextName(string path)
    {
        var extension = Path.GetExtension(path);
        var advice = extension.ToUpperInvariant() switch
        {
            ".GZ" or ".TGZ" or ".ZIP" or ".ZST" or ".XZ" or ".BZ2" or ".LZ4" or ".7Z" or ".TAR" => "Compress the file afterwards.",
            ".XLSX" or ".XLS" or ".ODS" or ".TSV" => "Spreadsheets open a file whose name ends with .csv.",
            ".RDB" or ".AOF" or ".SQLITE" or ".SQL" or ".PARQUET" or ".XML" => "End the name with .jsonl or .csv.",
            _ => null,
        };
        if (advice is not null)
            throw new CommandException($"An export is JSON Lines or CSV, and cannot be a {extension} file. {advice}", ExitCode.Usage);
    }

    /// <summary>They come before the keys, because the header of CSV depends on them.</summary>
    private async Task ReadBucketPropertiesAsync(CancellationToken cancel)
    {
        await foreach (var name in BucketsAsync(cancel))
        {
            var properties = await type.PropertiesOfAsync(node, name, cancel);
            if (properties.Except(type.Properties) is { IsEmpty: false } own) _bucketProps[name] = own;
        }
    }

    private IEnumerable<string> SchemaColumns()
    {
        if (type.Atomic && !type.IsRedis) yield return SchemaMembers.Atomic;
        if (type.Indexes is not null) yield return SchemaMembers.Indexes;
        if (!type.ExportedProperties.IsEmpty) yield return SchemaMembers.Props;
        if (_bucketProps.Count > 0) yield return SchemaMembers.BucketProps;
    }

    private FileKey WithSchema(FileKey key)
    {
        if (_exported.Count == 0) key = key with { Indexes = type.Indexes, Props = type.ExportedProperties };
        return _bucketProps.Remove(key.Bucket, out var own) ? key with { BucketProps = own } : key;
    }

    private async Task<long> WriteAsync(Action<FileKey> write, CancellationToken cancel)
    {
        var snapshots = new Snapshots(node);
        var keys = type.Atomic
            ? BucketsAsync(cancel).SelectMany(name => snapshots.ReadAsync(type, name, prefix, cancel))
            : ReadEachAsync(cancel);
        try
        {
            await foreach (var key in keys.Where(key => key.Key.StartsWith(prefix, StringComparison.Ordinal)))
            {
                write(WithSchema(key));
                _exported.Add(1);
            }
        }
        catch (CommandException)
        {
            // A refused key would be refused again, and its error says what to do.
            _advice = string.Empty;
            throw;
        }

        return _exported.Count;
    }

    private async IAsyncEnumerable<FileKey> ReadEachAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        await foreach (var names in NamesAsync(cancel).Chunk(Batches.KeysMax).WithCancellation(cancel))
        {
            // A key that is missing now was deleted or has expired since it was listed.
            await foreach (var read in Batches.ReadAsync(node, type, names, "include_context=false", cancel))
            {
                if (read.IsTooLarge) throw Snapshots.TooLarge(type, read.Bucket, read.Name);
                if (read.Key is { } key) yield return key;
            }
        }
    }

    private IAsyncEnumerable<string> BucketsAsync(CancellationToken cancel) =>
        bucket is null ? node.BucketsAsync(type.Name, cancel) : AsyncEnumerable.Repeat(bucket, 1);

    private async IAsyncEnumerable<(string Bucket, string Key)> NamesAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        await foreach (var name in BucketsAsync(cancel))
        {
            await foreach (var key in node.KeysAsync(type.Name, name, cancel))
            {
                if (key.StartsWith(prefix, StringComparison.Ordinal)) yield return (name, key);
            }
        }
    }
}
