using System.IO.Compression;
using System.Text;
using System.Text.Json;
using GossipCluster.Cli.Backup;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>Whatever a file of a backup holds, <c>gossip backup show</c> prints text or one sentence, within 256 MB.</summary>
public sealed class BackupFileTests : IDisposable
{
    private const string Id = "20261220T031500Z";
    private const string Head = """{"leaves":"","changed":[0],"keys":1}""";
    private const string End = """{"end":true}""";

    private readonly string _path = Directory.CreateTempSubdirectory("gossip-backup-").FullName;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string DataFile => Path.Combine(_path, Id, BackupFile.NameOf(3, 1));

    [Theory]
    [InlineData("null", End)]
    [InlineData("{}", End)]
    [InlineData(Head, "null", End)]
    [InlineData(Head, """{"type":"t","bucket":"b"}""", End)]
    [InlineData(Head)]
    public async Task A_line_that_is_wrong_or_missing_is_damage(params string[] lines)
    {
        var backup = await CreateAsync(lines.Select(line => line + "\n"));

        var reading = BackupReader.KeysOfAsync(new BackupFolder(_path), [backup], 3, 1, Cancel);

        var refusal = await Assert.ThrowsAsync<CommandException>(async () => await reading.CountAsync(Cancel));
        Assert.Contains("is damaged", refusal.Message, StringComparison.Ordinal);
    }

    [Slow]
    [Theory]
    [InlineData("", "is damaged")]
    [InlineData(Head + "\n", "too much for the memory")]
    public async Task A_line_that_is_larger_than_the_memory_is_refused(string before, string sentence)
    {
        await CreateAsync(Enumerable.Repeat(new string(' ', 1 << 20), 300).Prepend(before));

        var (code, output) = await ShowAsync();

        Assert.Equal(ExitCode.Failed, code);
        Assert.Contains(sentence, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Names_and_values_stay_text()
    {
        await CreateAsync([$"{Head}\n{KeyLine("a\\n\u202e", "\u009b2J\u2028")}\n{KeyLine("b\u202e", "")}\n{End}\n"]);

        var (code, output) = await ShowAsync();

        Assert.Equal(ExitCode.Done, code);
        Assert.Matches("^([ -~]+\r?\n){2}$", output);
    }

    [Fact]
    public async Task A_file_that_was_changed_is_not_shown()
    {
        await CreateAsync([$"{Head}\n{KeyLine("k", "right")}\n{End}\n"]);
        Write(File.Create(DataFile), [$"{Head}\n{KeyLine("k", "wrong")}\n{End}\n"]);

        Assert.Contains("its checksum is wrong", (await ShowAsync()).Output, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_path, recursive: true);

    private static string KeyLine(string key, string value) =>
        $$"""{"leaf":0,"type":"t","bucket":"b","key":"{{key}}","datatype":"register","value":"{{value}}"}""";

    private static void Write(Stream file, IEnumerable<string> texts)
    {
        using var packed = new GZipStream(file, CompressionLevel.Fastest);
        foreach (var text in texts) packed.Write(Encoding.UTF8.GetBytes(text));
    }

    private async Task<BackupManifest> CreateAsync(IEnumerable<string> texts)
    {
        var none = JsonElement.Parse("[]");
        var draft = await new BackupFolder(_path).BeginAsync(Id, Cancel);
        Write(draft.Create(BackupFile.NameOf(3, 1)), texts);
        var file = await draft.KeepAsync(3, 1, keyCount: 1, Cancel);
        return await draft.CompleteAsync(new BackupManifest(Format: 1, Id, Parent: null, "cluster", none, none, [file]), Cancel);
    }

    private async Task<(int Code, string Output)> ShowAsync()
    {
        using var gossip = new GossipProcess(["backup", "show", _path, "t", "b"], ("DOTNET_GCHeapHardLimit", "10000000"));
        var ended = await gossip.EndAsync(Cancel);
        return (ended.Code, ended.Output + ended.Errors);
    }
}
