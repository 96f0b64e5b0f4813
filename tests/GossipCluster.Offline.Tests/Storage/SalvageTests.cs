using GossipCluster.MultiNode.TestKit;
using GossipCluster.Offline.Storage;

namespace GossipCluster.Offline.Tests.Storage;

public sealed class SalvageTests : FileTest
{
    private const int PageBytes = 4096;
    private const int DocumentCount = 12;

    /// <summary>The law: a file with a wrong bit opens with all its changes, or is refused and stays as it is.</summary>
    [Slow]
    [Fact]
    public async Task A_wrong_bit_in_a_page_of_downloaded_documents_costs_only_those_until_the_next_sync()
    {
        for (var number = 0; number < DocumentCount; number++)
            await StoreAsync($"job{number}", $$"""{"note":"{{new string('x', number == 0 ? 10_000 : 1_500)}}"}""");
        var shop = await StartSyncedAsync(options: Keyed("a"));
        Assert.Equal(0, await shop.Query<Order>().Where(order => order.Note == Secret).CountAsync(Cancel));
        await CountAsync(shop);
        await CopyOf().DisposeAsync();
        var whole = await File.ReadAllBytesAsync(PathOf(), Cancel);
        var pagesOfDocuments = PagesOfDocuments();

        List<int> kept = [];
        for (var page = 0; page < whole.Length / PageBytes; page++)
        {
            byte[] damaged = [.. whole];
            damaged[(page * PageBytes) + 2_000] ^= 1;
            await File.WriteAllBytesAsync(PathOf(), damaged, Cancel);
            if (await TryOpenAsync() is { } count) kept.Add(count);
            else Assert.Equal(damaged, await File.ReadAllBytesAsync(PathOf(), Cancel));
        }

        // The root of the table leads to all documents. Every other page has at most two.
        Assert.True(kept.Count >= pagesOfDocuments, $"Only {kept.Count} pages could be damaged.");
        Assert.Single(kept, count => count < DocumentCount - 2);
        Assert.Equal([PathOf()], Directory.GetFiles(Folder));
    }

    [Fact]
    public async Task The_next_sync_brings_the_documents_of_a_damaged_page_and_uploads_the_waiting_changes()
    {
        await StoreAsync("job", $$"""{"note":"{{new string('x', 40_000)}}"}""");
        await CountAsync(await StartSyncedAsync(options: Keyed("a")));
        await CopyOf().DisposeAsync();
        var bytes = await File.ReadAllBytesAsync(PathOf(), Cancel);
        bytes[^(3 * PageBytes / 2)] ^= 1;
        await File.WriteAllBytesAsync(PathOf(), bytes, Cancel);

        Assert.Equal(["totals"], (await StartAsync(options: Keyed("a"))).Keys());

        Assert.Equal(["job", "totals"], (await StartSyncedAsync(options: Keyed("a"))).Keys());
        Assert.Equal("""{"count":1}""", await StoredAsync("totals"));
    }

    [Theory]
    [InlineData("660")]
    [InlineData("600")]
    public async Task A_rewritten_file_and_a_backup_keep_the_permissions(string mode)
    {
        await StartAsync();
        await CopyOf().DisposeAsync();
        Platform.SetMode(PathOf(), mode);

        await StartAsync(options: Keyed("a"));
        await CopyOf().BackupAsync(PathOf("backup"), Cancel);

        Assert.Equal((mode, mode), (Platform.ModeOf(PathOf()), Platform.ModeOf(PathOf("backup"))));
    }

    [Slow]
    [Fact]
    public async Task A_rewritten_file_keeps_its_owner_and_its_group()
    {
        Platform.RequireLinuxRoot("a file of another user");
        await StartAsync();
        await CopyOf().DisposeAsync();
        await RunAsync("chown", "1234:5678", PathOf());

        await StartAsync(options: Keyed("a"));

        Assert.Equal(["1234:5678"], await RunAsync("stat", "--format=%u:%g", PathOf()));
    }

    /// <summary>At least so many pages hold nothing but documents.</summary>
    private long PagesOfDocuments()
    {
        using var file = new CopyFile(PathOf(), "till", FileKey.From(KeyOf("a")));
        return file.NumberOf("SELECT sum(length(json)) FROM documents") / PageBytes;
    }

    /// <summary>Returns the number of downloaded documents; null if the file is refused.</summary>
    private async Task<int?> TryOpenAsync()
    {
        try
        {
            await using var copy = await OfflineCopy.OpenAsync(PathOf(), Http, Keyed("a"), Cancel);
            var shop = copy.Bucket("shop");
            Assert.Equal((1, 1), (CountIn(shop), shop.Status.WaitingCount));
            return shop.Keys("job").Count;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
