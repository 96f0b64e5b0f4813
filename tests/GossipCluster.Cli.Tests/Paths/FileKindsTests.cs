using System.Text;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Paths;
using GossipCluster.Cli.Tests.Transfer;

namespace GossipCluster.Cli.Tests.Paths;

public sealed class FileKindsTests : IDisposable
{
    private const string Snapshot = "REDIS0010\u00fa\tredis-ver";
    private const string Commands = "*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n";

    private readonly Scratch _scratch = new();

    [Theory]
    [InlineData("dump.rdb", Snapshot, "(RDB)", "--dbfilename dump.rdb")]
    [InlineData("renamed.csv", "VALKEY080\u00fa", "(RDB)", "valkey-server")]
    [InlineData("appendonly.aof", Commands, "(AOF)", "--appendonly yes")]
    [InlineData("appendonly.aof", Snapshot, "(AOF)", "--appendonly yes")]
    [InlineData("appendonly.aof.1.base.rdb", Snapshot, "one part of an append-only file", "the whole folder")]
    [InlineData("seed.txt", "SET greeting hello\nSADD tags a\n", "commands for Redis", "redis-cli")]
    [InlineData("keys.gz", "\u001f\u008b\u0008\0", "gzip", "gzip -dc")]
    [InlineData("keys", "(\u00b5/\u00fd$", "zstd", "zstd -dc")]
    [InlineData("keys", "\u00fd7zXZ\0", "xz", "xz -dc")]
    [InlineData("keys", "BZh91AY&SY", "bzip2", "bzip2 -dc")]
    [InlineData("keys.zip", "PK\u0003\u0004keys.csv", "ZIP archive", "unzip")]
    [InlineData("keys.xlsx", "PK\u0003\u0004", "spreadsheet", "Save it as CSV")]
    [InlineData("download", "PK\u0003\u0004xl/workbook.xml", "spreadsheet", "Save it as CSV")]
    [InlineData("keys.xls", "\u00d0\u00cf\u0011\u00e0", "spreadsheet", "Save it as CSV")]
    [InlineData("shop.db", "SQLite format 3\0", "SQLite database", "sqlite3 -readonly")]
    [InlineData("keys.parquet", "PAR1\u0015\u0004", "Parquet", "Save it as CSV")]
    [InlineData("shop.sql", "BEGIN;\nCREATE TABLE t (a, b);\n", "SQL script", "as CSV")]
    [InlineData("keys.txt", "[\n  {\"key\":\"a\",\"value\":1}\n]", "JSON array", "jq -c '.[]'")]
    [InlineData("keys.json", "{\n  \"key\": \"a\",\n  \"value\": 1\n}", "over several lines", "jq -c .")]
    [InlineData("keys.csv", "<!DOCTYPE html>\n<title>Sign in</title>", "HTML", "download")]
    [InlineData("n3-p12.jsonl.gz", "\u001f\u008b\u0008\0", "part of a backup", "whole folder")]
    [InlineData("logo.png", "\u0089PNG\r\n\u001a\n\0\0", "binary file", "neither CSV nor JSON Lines")]
    public async Task An_import_names_the_kind_of_a_file_and_the_way_to_its_data(string name, string start, string kind, string way)
    {
        var message = await RefusalAsync(_scratch.Save(name, start, Encoding.Latin1));

        Assert.Contains(kind, message, StringComparison.Ordinal);
        Assert.Contains(way, message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_JSON_array_from_PowerShell_is_converted_from_UTF_16() => Assert.Contains(
        "iconv -f UTF-16", await RefusalAsync(_scratch.Save("keys.json", "[\r\n{}]", Encoding.Unicode)), StringComparison.Ordinal);

    [Theory]
    [InlineData("REDIS0011 export")]
    [InlineData("SET of pages")]
    [InlineData("[] Visits")]
    [InlineData("PAR1")]
    public async Task A_title_above_CSV_is_no_other_kind_of_file(string title) =>
        Assert.Single(await Scratch.LinesAsync(_scratch.Save("keys.csv", $"{title}\nkey,value\nhome,1\n"), "counters", "pages"));

    [Theory]
    [InlineData("")]
    [InlineData("appendonlydir")]
    [InlineData("appendonlydir/shop.aof.manifest")]
    [InlineData("appendonlydir/shop.aof.1.base.rdb")]
    [InlineData("appendonlydir/shop.aof.1.incr.aof")]
    public async Task Every_part_of_an_append_only_file_leads_to_the_whole(string path)
    {
        Directory.CreateDirectory(_scratch.PathOf("appendonlydir"));
        _scratch.Save("appendonlydir/shop.aof.manifest", "file shop.aof.1.base.rdb seq 1 type b\n");
        _scratch.Save("appendonlydir/shop.aof.1.base.rdb", Snapshot, Encoding.Latin1);
        _scratch.Save("appendonlydir/shop.aof.1.incr.aof", Commands);

        Assert.Matches("cp -r .*appendonlydir.* --appendfilename shop.aof\n", await RefusalAsync(_scratch.PathOf(path)));
    }

    [Theory]
    [InlineData("all", "")]
    [InlineData("all/20301231T000000Z", " --backup 20301231T000000Z")]
    [InlineData("all/20301231T000000Z/backup.json", " --backup 20301231T000000Z")]
    public async Task A_backup_leads_to_its_restore(string path, string option)
    {
        Directory.CreateDirectory(_scratch.PathOf("all/20301231T000000Z"));
        _scratch.Save("all/20301231T000000Z/backup.json", "{}");
        var restore = $"gossip backup restore {LocalPath.Quote(_scratch.PathOf("all"))}{option}";

        Assert.EndsWith(restore, await RefusalAsync(_scratch.PathOf(path)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_names_a_snapshot_of_Redis()
    {
        var folder = new BackupFolder(_scratch.Save("dump.rdb", Snapshot, Encoding.Latin1));
        var catalog = await folder.ReadAsync(TestContext.Current.CancellationToken);

        Assert.Contains("(RDB)", Assert.Throws<CommandException>(() => catalog.ChainOf(null)).Message, StringComparison.Ordinal);
    }

    public void Dispose() => _scratch.Dispose();

    private static async Task<string> RefusalAsync(string path) =>
        (await Assert.ThrowsAsync<CommandException>(() => Scratch.ReadAsync(path, "counters", "pages"))).Message;
}
