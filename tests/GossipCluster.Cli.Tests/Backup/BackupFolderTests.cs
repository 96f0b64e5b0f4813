using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Cli.Backup;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>A damaged or unfinished backup is named, and no older one takes its place.</summary>
public sealed class BackupFolderTests : IAsyncLifetime
{
    private const string Older = "20261220T031500Z";
    private const string Newest = "20261221T031500Z";

    private readonly string _path = Directory.CreateTempSubdirectory("gossip-backup-").FullName;
    private readonly BackupFolder _folder;

    public BackupFolderTests() => _folder = new BackupFolder(_path);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var types = JsonElement.Parse("""[{"name":"carts","props":{"datatype":"set","n_val":3}}]""");
        BackupFile[] files = [new(3, 1, BackupFile.NameOf(3, 1), Keys: 17, Bytes: 400, Sha256: "ab")];
        foreach (var (id, parent) in ((string, string?)[])[(Older, null), (Newest, Older)])
        {
            var draft = await _folder.BeginAsync(id, Cancel);
            await draft.CompleteAsync(new BackupManifest(Format: 1, id, parent, "cluster", types, JsonElement.Parse("[]"), files), Cancel);
        }
    }

    private string Manifest => Path.Combine(_path, Newest, "backup.json");

    [Fact]
    public void Every_changed_bit_and_every_cut_of_a_manifest_is_found()
    {
        var whole = File.ReadAllBytes(Manifest);
        Assert.NotNull(BackupManifest.TryRead(whole));

        for (var at = 0; at < whole.Length; at++)
        {
            Assert.Null(BackupManifest.TryRead(whole[..at]));
            for (var bit = 0; bit < 8; bit++)
            {
                Assert.Null(BackupManifest.TryRead([.. whole[..at], (byte)(whole[at] ^ (1 << bit)), .. whole[(at + 1)..]]));
            }
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_damaged_newest_backup_is_an_error_and_the_older_one_can_be_chosen(bool isManifestMissing)
    {
        if (isManifestMissing) File.Delete(Manifest);
        else File.WriteAllBytes(Manifest, File.ReadAllBytes(Manifest)[..200]);
        var catalog = await _folder.ReadAsync(Cancel);

        Assert.Contains(Newest, Assert.Throws<CommandException>(() => catalog.ChainOf(null)).Message, StringComparison.Ordinal);
        Assert.Contains(Newest, Assert.Single(catalog.Unusable), StringComparison.Ordinal);
        Assert.Equal(Older, Assert.Single(catalog.ChainOf(Older)).Id);
    }

    [Fact]
    public async Task An_unfinished_backup_is_named()
    {
        await _folder.BeginAsync("20261222T031500Z", Cancel);
        var catalog = await _folder.ReadAsync(Cancel);

        Assert.Contains("20261222T031500Z is unfinished", Assert.Single(catalog.Unusable), StringComparison.Ordinal);
        Assert.Equal([Newest, Older], catalog.ChainOf(null).Select(backup => backup.Id));
    }

    [Fact]
    public void A_manifest_without_a_checksum_is_read_unless_it_contradicts_itself()
    {
        var old = JsonNode.Parse(File.ReadAllText(Manifest))!.AsObject();
        Assert.True(old.Remove("checksum"));
        Assert.Equal(17, BackupManifest.TryRead(Encoding.UTF8.GetBytes(old.ToJsonString()))?.KeyCount);

        old["files"]![0]!["partition"] = 11;

        Assert.Null(BackupManifest.TryRead(Encoding.UTF8.GetBytes(old.ToJsonString())));
    }

    [Theory]
    [InlineData("types", "7")]
    [InlineData("types", """[{"name":"carts"}]""")]
    [InlineData("buckets", "[null]")]
    public void A_manifest_without_a_checksum_must_describe_types_and_buckets(string member, string value)
    {
        var old = JsonNode.Parse(File.ReadAllText(Manifest))!.AsObject();
        old.Remove("checksum");
        old[member] = JsonNode.Parse(value);

        Assert.Null(BackupManifest.TryRead(Encoding.UTF8.GetBytes(old.ToJsonString())));
    }

    [Fact]
    public async Task A_huge_manifest_is_damaged_and_is_not_read()
    {
        using (var file = File.OpenWrite(Manifest)) file.SetLength(BackupManifest.BytesMax + 1);
        var stored = (await _folder.Storage.ListAsync(Cancel))[^1];
        var before = GC.GetAllocatedBytesForCurrentThread();

        var reading = _folder.EntryOfAsync(stored, Cancel);

        Assert.True(reading.IsCompleted);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, BackupManifest.BytesMax / 2);
        Assert.Contains("is damaged", Assert.Single((await _folder.ReadAsync(Cancel)).Unusable), StringComparison.Ordinal);
    }

    public ValueTask DisposeAsync()
    {
        Directory.Delete(_path, recursive: true);
        return ValueTask.CompletedTask;
    }
}
