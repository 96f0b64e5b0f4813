using System.Text;
using GossipCluster.Cli.Transfer;
using GossipCluster.Cli.Transfer.Files;

namespace GossipCluster.Cli.Tests.Transfer;

/// <summary>A temporary folder, and the check of an import without a cluster.</summary>
internal sealed class Scratch : IDisposable
{
    private static readonly StoredType[] Types =
    [
        new("counters", "counter", null), new("registers", "register", null), new("caches", "register", 0), new("flags", "flag", null),
        new("limits", "limit", 0), new("sets", "set", null), new("maps", "map", null), new("hlls", "hll", null),
        new("ranks", "sortedset", null), new("old", "counter", null, Retired: true),
    ];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-transfer-");

    public IEnumerable<string> Names => _folder.EnumerateFiles().Select(file => file.Name);

    public string PathOf(string name) => Path.Combine(_folder.FullName, name);

    public string Save(string name, string text, Encoding? encoding = null)
    {
        File.WriteAllText(PathOf(name), text, encoding ?? new UTF8Encoding(encoderShouldEmitUTF8Identifier: false));
        return PathOf(name);
    }

    /// <summary>Checks a file, and returns the keys that an import would write and what it ignores.</summary>
    public static async Task<(List<FileKey> Keys, IReadOnlyList<string> Notes)> ReadAsync(
        string path, string? type = null, string? bucket = null, string? encoding = null, DocumentLayout? documents = null,
        CsvOptions? csv = null)
    {
        using var source = new TextSource(path, encoding is null ? null : TextSource.EncodingNamed(encoding));
        var file = new ImportFile(source, (key, _) => Task.FromResult(Array.Find(Types, known => known.Name == key.Type)))
        {
            Type = type,
            Bucket = bucket,
            Documents = documents,
            Csv = csv ?? new CsvOptions(),
        };
        await file.CheckAsync(_ => { }, TestContext.Current.CancellationToken);
        return (await file.KeysAsync(TestContext.Current.CancellationToken).Select(key => key.Key).ToListAsync(), file.Notes);
    }

    /// <summary>The keys of a file as JSON Lines, to compare two files.</summary>
    public static async Task<string[]> LinesAsync(string path, string? type = null, string? bucket = null, string? encoding = null) =>
        [.. (await ReadAsync(path, type, bucket, encoding)).Keys.Select(JsonLinesWriter.LineOf)];

    public static async Task AssertRefusedAsync(string path, int line, string cause, string? type = null, string? bucket = null)
    {
        var message = (await Assert.ThrowsAsync<CommandException>(() => ReadAsync(path, type, bucket))).Message;
        Assert.StartsWith("Nothing was imported", message, StringComparison.Ordinal);
        Assert.StartsWith($"line {line}: ", message.Split('\n')[1].Trim(), StringComparison.Ordinal);
        Assert.Contains(cause, message.Split('\n')[1], StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
