using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using GossipCluster.Offline.Storage;
using Microsoft.Data.Sqlite;

namespace GossipCluster.Offline.Tests.Storage;

public sealed class CopyFileTests : DeviceTest
{
    /// <summary>Devices have files of this format. Never change the script: add one for each new format.</summary>
    [Fact]
    public async Task A_file_of_format_1_opens_whole()
    {
        Execute(await File.ReadAllTextAsync($"{Repository}/tests/GossipCluster.Offline.Tests/Storage/Format1.sql", Cancel));
        Link.Proxy = sent => Link.RefuseVersion2(sent) ?? Link.Answer(401);

        var shop = await StartAsync();
        await CountAsync(shop, 1_000);
        await FailingSyncAsync(shop);

        Assert.Equal(1_111, CountIn(shop));
        Assert.Equal(["large", "totals"], shop.Keys());
        Assert.Equal([("forbidden", 2027), ("uncertain", 2027)], shop.FailedChanges().Select(one => (one.Error, one.MadeAt.Year)));
        Assert.Equal(2027, shop.Status.LastSync?.Year);
        var request = Link.Requests.Last();
        Assert.Equal(4, (int?)request["changes"]![3]!["start"]);
        request["changes"]!.AsArray().RemoveAt(3);
        Assert.Equal(
            """
            {"version":1,"device":"till-0123456789ab","mark":"ffffffffffffffff","revision":3,"epoch":2,"changes":[
            {"run":"0000000000000009","start":3,"number":4,"operations":[
            {"key":"cart","if_none_match":"*","op":{"put":{}}},{"key":"totals","op":{"increment":{"/count":100}}}]},
            {"run":"0000000000000009","start":3,"number":5,"operations":[{"key":"cart","delete":true}],"needs":[0]},
            {"run":"0000000000000009","start":3,"number":6,"refuse":{"error":"follows-refused","message":"No."}}],
            "ranges":[{"prefix":"","sum":"0000000000000003"}]}
            """.ReplaceLineEndings(""),
            request.ToJsonString());
    }

    [Theory]
    [InlineData("PRAGMA application_id = 0", "not an offline copy")]
    [InlineData("PRAGMA user_version = 4", "newer version")]
    [InlineData("UPDATE changes SET json = replace(json, ':1}', ':7}')", "damaged")]
    [InlineData("UPDATE buckets SET json = '{}'", "damaged")]
    [InlineData("DELETE FROM device", "damaged")]
    public async Task A_foreign_newer_or_damaged_file_is_refused_and_left_alone(string sql, string cause)
    {
        await CountAsync(await StartAsync());
        await CopyOf().DisposeAsync();
        Execute(sql);

        await AssertRefusedAsync(cause);
    }

    [Theory]
    [InlineData(0, 10_000, "damaged")]
    [InlineData(1, 10_000, "not an offline copy")]
    public async Task A_part_of_a_file_is_refused_and_left_alone(int start, int end, string cause)
    {
        await CountAsync(await StartAsync());
        await CopyOf().DisposeAsync();
        var whole = await File.ReadAllBytesAsync(PathOf(), Cancel);
        await File.WriteAllBytesAsync(PathOf(), whole.AsMemory(start..end), Cancel);

        await AssertRefusedAsync(cause);
    }

    [Fact]
    public async Task A_damaged_document_is_downloaded_again()
    {
        await StoreAsync("totals", """{"count":1}""");
        await StartSyncedAsync();
        await CopyOf().DisposeAsync();
        Execute("UPDATE documents SET json = replace(json, '1', '7')");

        Assert.Null(CountIn(await StartAsync()));
        Assert.Equal(1, CountIn(await StartSyncedAsync()));
    }

    [Fact]
    public async Task A_file_opens_only_once()
    {
        await StartAsync();
        await StartAsync();

        var failed = await Assert.ThrowsAsync<IOException>(() => OfflineCopy.OpenAsync(PathOf(), Http, cancel: Cancel));

        Assert.Contains("already open", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_write_without_room_stores_nothing_and_works_later()
    {
        using var file = new CopyFile(PathOf(), "till");
        var bucket = new BucketFile(file, "shop");
        var large = new TaggedDocument("k", 1, new string('x', 100_000));
        var write = new BucketWrite(BucketState.New with { Revision = 1 }) { Documents = { ["k"] = large } };
        file.Execute("PRAGMA max_page_count = 12");

        Assert.Throws<IOException>(() => bucket.Commit(write));
        Assert.Equal(BucketState.New, bucket.Load().State);
        file.Execute("PRAGMA max_page_count = 1000");
        bucket.Commit(write);

        Assert.Equal(large.Json, bucket.TextOf("k"));
    }

    private async Task AssertRefusedAsync(string cause)
    {
        var before = await File.ReadAllBytesAsync(PathOf(), Cancel);
        var failed = await Assert.ThrowsAsync<InvalidDataException>(() => StartAsync());
        Assert.Contains(cause, failed.Message, StringComparison.Ordinal);
        Assert.Equal(before, await File.ReadAllBytesAsync(PathOf(), Cancel));
    }

    private void Execute(string sql)
    {
        using var connection = new SqliteConnection($"Data Source={PathOf()};Pooling=False");
        connection.Open();
        using var command = new SqliteCommand(sql, connection);
        command.ExecuteNonQuery();
    }
}
