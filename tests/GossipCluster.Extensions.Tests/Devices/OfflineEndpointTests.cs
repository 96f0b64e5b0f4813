using System.Net;
using System.Security.Claims;
using System.Text;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace GossipCluster.Extensions.Tests.Devices;

public sealed class OfflineEndpointTests : EndpointTest
{
    private const int BytesMax = 1280 << 10;

    [Fact]
    public async Task Only_a_signed_in_user_with_a_grant_reaches_the_bucket()
    {
        await MapAsync(authorize: request => new(request.User.HasClaim("sub", request.Bucket) ? OfflineAccess.Write : OfflineAccess.None));

        Assert.Equal("401 not-signed-in", (await SyncAsync(Everything, user: null)).Summary);
        Assert.Equal("403 not-allowed", (await SyncAsync(Everything, "south")).Summary);
        Assert.Equal("403 not-allowed", (await SyncAsync(Everything, new string('x', 257), $"bucket={new string('x', 257)}")).Summary);
        Assert.Equal("""{"total":0,"devices":[]}""", await AskNodeAsync("GET", "devices"));
        Assert.Equal("200", (await SyncAsync(Everything, "north")).Summary);
    }

    [Theory]
    [InlineData("test", ClaimTypes.NameIdentifier, "17")]
    [InlineData("test", "sub", "17")]
    [InlineData("test", "other", "Ann")]
    [InlineData(null, "sub", null)]
    public void The_name_of_a_user_is_the_id_of_an_authenticated_identity(string? scheme, string claim, string? name)
    {
        var http = new DefaultHttpContext { User = new(new ClaimsIdentity([new(ClaimTypes.Name, "Ann"), new(claim, "17")], scheme)) };

        Assert.Equal(name, new OfflineEndpointOptions().UserName(http));
    }

    [Theory]
    [InlineData("bob", "bucket=north&user=ann")]
    [InlineData("ann&x=", "bucket=north")]
    [InlineData("%61nn", "bucket=north")]
    public async Task A_user_cannot_use_the_mark_of_another(string user, string query)
    {
        await MapAsync();
        var mark = await RegisterAsync();

        Assert.Equal("409 mark-lost", (await SyncAsync(Upload(mark, Sale, Sale), user, query)).Summary);
        Assert.Equal(["applied"], (await SyncAsync(Upload(mark, Sale))).Outcomes);
    }

    [Theory]
    [InlineData("north/sync?user=ann#")]
    [InlineData("%6eorth")]
    [InlineData("North +ü😀/")]
    public async Task The_bucket_that_is_granted_is_the_one_that_is_written(string bucket)
    {
        await MapAsync(authorize: request => new(request.Bucket == bucket ? OfflineAccess.Write : OfflineAccess.None));
        var query = $"bucket={Uri.EscapeDataString(bucket)}";

        var mark = (string)(await SyncAsync(Register, query: query)).Json["mark"]!;
        await SyncAsync(Upload(mark, Sale), query: query);

        Assert.Equal([bucket], await Node.Client.BucketsAsync("shops", Cancel).ToListAsync(Cancel));
    }

    [Fact]
    public async Task A_bad_name_of_a_bucket_reaches_no_callback()
    {
        await MapAsync(authorize: _ => throw new InvalidOperationException());

        foreach (var name in (string[])["", "a&bucket=b", "a&BUCKET=b", "..", "a%2F..%2Fb", "a%5C..", "a%0A", new('ü', 513)])
            Assert.Equal("400 bad-bucket", (await SyncAsync(Register, query: $"bucket={name}")).Summary);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("""{"device":"till"}""")]
    [InlineData("""{"version":1}""")]
    [InlineData("""{"version":1,"device":null}""")]
    [InlineData("""{"version":1,"device":""}""")]
    [InlineData("""{"version":1,"device":"a\n"}""")]
    [InlineData("""{"version":1,"device":"\ud800"}""")]
    [InlineData("""{"version":1,"device":"a","\ud800":1}""")]
    [InlineData("""{"version":1,"device":"a"}{}""")]
    [InlineData("""{"version":1,"device":"a","user":"bob"}""")]
    [InlineData("""{"version":1,"device":"a","changes":[],"ch\u0061nges":[]}""")]
    [InlineData("""{"version":1,"device":"a","Changes":[]}""")]
    [InlineData("""{"version":1,"device":"a","changes":[null]}""")]
    [InlineData("""{"version":1,"device":"a","changes":[{"run":"00000000000000aa","start":1,"number":1,"operations":[]}]}""")]
    [InlineData("""{"version":1,"device":"a","mark":"1f"}""")]
    [InlineData("""{"version":1,"device":"a","mark":7}""")]
    [InlineData("""{"version":1,"device":"a","revision":-1}""")]
    [InlineData("""{"version":1,"device":"a","wait":61}""")]
    [InlineData("""{"version":1,"device":"a","ranges":[{"prefix":""}]}""")]
    [InlineData("""{"version":1,"device":"a","ranges":[{"prefix":"","tags":[null]}]}""")]
    [InlineData("""{"version":1,"device":"a","ranges":[{"prefix":"G","tags":[]}]}""")]
    public async Task A_malformed_request_is_refused_without_naming_our_code(string json)
    {
        await MapAsync();

        var reply = await SyncAsync(json);

        Assert.Equal("400 bad-sync", reply.Summary);
        Assert.DoesNotContain("Gossip", reply.Json.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_body_is_JSON_in_UTF8_within_the_limits()
    {
        await MapAsync();
        var compressed = Unannounced(Encoding.UTF8.GetBytes(Register));
        compressed.Headers.ContentEncoding.Add("gzip");

        Assert.Equal("200", (await SyncAsync($"\uFEFF{Register}\r\n")).Summary);
        Assert.Equal("200", (await SyncAsync(Register.PadRight(BytesMax))).Summary);
        Assert.Equal("413 body-too-large", (await SyncAsync(Register.PadRight(BytesMax + 1))).Summary);
        Assert.Equal("413 body-too-large", await SummaryOfAsync(Unannounced(new byte[BytesMax + 1])));
        Assert.Equal("415 content-type-not-supported", await SummaryOfAsync(new StringContent(Register)));
        Assert.Equal("415 content-type-not-supported", await SummaryOfAsync(compressed));
        Assert.Equal("400 bad-sync", await SummaryOfAsync(Unannounced(Encoding.Latin1.GetBytes(Upload(await RegisterAsync(), "\"ü\"")))));
        Assert.Equal("400 bad-sync", (await SyncAsync(Upload(await RegisterAsync(), [.. Enumerable.Repeat(Sale, 1001)]))).Summary);

        async Task<string> SummaryOfAsync(HttpContent body) => (await SendAsync(body, "ann", "bucket=north", Cancel)).Summary;

        static ByteArrayContent Unannounced(byte[] bytes) =>
            new(bytes) { Headers = { ContentType = new("application/json"), ContentLength = null } };
    }

    [Theory]
    [InlineData(Failure.Refused)]
    [InlineData(Failure.Unavailable)]
    [InlineData(Failure.NotSent)]
    [InlineData(Failure.NoAnswer)]
    public async Task The_trouble_of_the_cluster_is_logged_once_and_hidden_from_devices(Failure failure)
    {
        await MapAsync();
        var upload = Upload(await RegisterAsync(), Sale);
        Node.FailsWith = failure;

        await SyncAsync(upload);
        var failed = await SyncAsync(upload);
        Node.FailsWith = null;

        Assert.Equal("503 unavailable", failed.Summary);
        Assert.Equal("The server cannot sync now. Try again later.", (string?)failed.Json["detail"]);
        Assert.Equal(1, Log.CountOf("The test "));
        if (failure is Failure.Refused or Failure.Unavailable) Assert.Equal(1, Log.CountOf("get 503. Cause: The test "));
        Assert.Equal(["applied"], (await SyncAsync(upload)).Outcomes);
        Assert.Equal("""{"sold":1}""", await AskNodeAsync("GET", "documents/tea"));
    }

    [Fact]
    public async Task The_page_of_a_proxy_in_front_of_the_nodes_is_not_passed_on()
    {
        using var page = new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent("<p>", Encoding.UTF8, "text/html") };
        using var store = ClientThrough(_ => Task.FromResult<HttpResponseMessage?>(page));
        await MapAsync(new OfflineEndpointOptions { Store = store });

        Assert.Equal("503 unavailable", (await SyncAsync(Register)).Summary);
    }

    [Fact]
    public async Task If_a_node_has_no_room_for_a_wait_the_device_waits_by_itself()
    {
        using var store = ClientThrough(_ => Task.FromResult<HttpResponseMessage?>(new(HttpStatusCode.TooManyRequests)));
        await MapAsync(new OfflineEndpointOptions { Store = store });

        Assert.Equal(TimeSpan.FromMinutes(1), (await SyncAsync(Wait("00000000000000aa"))).RetryAfter);
        Assert.Equal(TimeSpan.FromSeconds(1), (await SyncAsync(Register)).RetryAfter);
    }

    [Fact]
    public async Task A_reply_without_room_counts_against_the_rate_as_a_whole()
    {
        using var huge = new HttpResponseMessage(HttpStatusCode.OK) { Content = new ByteArrayContent(new byte[20 << 20]) };
        using var store = ClientThrough(_ => Task.FromResult<HttpResponseMessage?>(huge));
        await MapAsync(new OfflineEndpointOptions { Store = store, MemoryBytesMax = 128 << 20 });

        Assert.Equal("429 too-many-requests", (await SyncAsync(Register)).Summary);
        Assert.Equal(TimeSpan.FromSeconds(3), (await SyncAsync(Register)).RetryAfter);
    }

    [Fact]
    public async Task One_user_cannot_use_up_the_devices_of_a_bucket()
    {
        await MapAsync(new OfflineEndpointOptions { DevicesMax = 1 });
        await RegisterAsync();

        var second = await SyncAsync("""{"version":1,"device":"second"}""", query: "bucket=north&devices_max=9");

        Assert.Equal("409 too-many-devices", second.Summary);
        Assert.Equal("200", (await SyncAsync(Register, "bob")).Summary);
    }

    [Fact]
    public async Task Large_requests_and_replies_count_against_the_rate_of_their_user()
    {
        await MapAsync(new OfflineEndpointOptions { RequestsPerSecond = 1 });
        await AskNodeAsync("PUT", "documents/k", $$"""{"text":"{{new string('x', 160 << 10)}}"}""");

        Assert.Equal("200", (await SyncAsync(Everything.PadRight(160 << 10))).Summary);
        var limited = await SyncAsync(Register);

        Assert.Equal(("429 too-many-requests", TimeSpan.FromSeconds(13)), (limited.Summary, limited.RetryAfter));
        Assert.Equal("200", (await SyncAsync(Register, "bob")).Summary);
        Clock.Advance(limited.RetryAfter!.Value);
        Assert.Equal("200", (await SyncAsync(Register)).Summary);
    }

    [Fact]
    public async Task A_second_large_request_gets_no_memory_while_the_first_is_open()
    {
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var release = new TaskCompletionSource<HttpResponseMessage?>();
        using var store = ClientThrough(_ => arrived.TrySetResult() ? release.Task : Task.FromResult<HttpResponseMessage?>(null));
        await MapAsync(new OfflineEndpointOptions { Store = store, MemoryBytesMax = 128 << 20 });
        var first = SyncAsync(Register.PadRight(BytesMax));
        await arrived.Task.WaitAsync(Cancel);

        var second = await SyncAsync(Register.PadRight(BytesMax));
        release.SetResult(null);

        Assert.Equal("429 too-many-requests", second.Summary);
        Assert.Equal("200", (await first).Summary);
    }

    [Fact]
    public async Task An_aborted_wait_counts_until_the_node_answers_and_takes_no_room_from_uploads()
    {
        using var arrived = new SemaphoreSlim(0);
        using var store = ReportingWaitsTo(arrived);
        await MapAsync(new OfflineEndpointOptions { Store = store, OpenRequestsMax = 1 });
        var mark = await RegisterAsync();
        using var abort = new CancellationTokenSource();
        Task aborted = SendAsync(new StringContent(Wait(mark), Encoding.UTF8, "application/json"), "ann", "bucket=north", abort.Token);
        await arrived.WaitAsync(Cancel);
        await abort.CancelAsync();

        var refused = await SyncAsync(Wait(mark));
        Assert.Equal(("429 too-many-requests", TimeSpan.FromMinutes(1)), (refused.Summary, refused.RetryAfter));
        Assert.Equal("200", (await SyncAsync(Wait(mark).PadRight(5000))).Summary);
        Assert.Equal(["applied"], (await SyncAsync(Upload(mark, Sale))).Outcomes);

        await aborted.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await SoonAsync("200", async () => (await SyncAsync(Wait(mark))).Summary);
    }

    [Fact]
    public async Task A_skipped_change_number_is_named_as_a_cause_of_a_lost_mark()
    {
        await MapAsync();
        var upload = Upload(await RegisterAsync(), Sale).Replace("\"number\":1", "\"number\":2", StringComparison.Ordinal);

        var lost = await SyncAsync(upload);

        Assert.Equal("409 mark-lost", lost.Summary);
        Assert.Contains("skipped a change number", (string?)lost.Json["detail"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_ends_when_the_application_stops()
    {
        using var arrived = new SemaphoreSlim(0);
        using var store = ReportingWaitsTo(arrived);
        await MapAsync(new OfflineEndpointOptions { Store = store });
        var waiting = SyncAsync(Wait(await RegisterAsync()));
        await arrived.WaitAsync(Cancel);

        App.Lifetime.StopApplication();

        Assert.Equal("503 unavailable", (await waiting).Summary);
        Assert.Equal(0, Log.CountOf("cannot sync"));
    }

    [Fact]
    public async Task Bad_options_are_named_when_the_endpoint_is_mapped()
    {
        await MapAsync();
        Dictionary<string, OfflineEndpointOptions> all = new()
        {
            ["UserName"] = new() { UserName = null! },
            ["RequestsPerSecond"] = new() { RequestsPerSecond = 0 },
            ["OpenRequestsMax"] = new() { OpenRequestsMax = 0 },
            ["DevicesMax"] = new() { DevicesMax = 10_001 },
            ["MemoryBytesMax"] = new() { MemoryBytesMax = 1 << 20 },
        };

        foreach (var (name, options) in all)
        {
            var bad = Assert.Throws<ArgumentException>(() => App.MapGossipOffline("/other", "shops", _ => Access, options));
            Assert.StartsWith(name, bad.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task With_an_embedded_node_an_upload_reaches_another_device()
    {
        LongTests.Require();
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0", "--GossipCluster:Partitions=4"]);
        builder.Logging.ClearProviders();
        builder.AddGossipCluster(options =>
        {
            options.Data = Folder;
            options.Remote = "127.0.0.1:0";
            options.StartTimeout = TimeSpan.FromMinutes(3);
        });
        await MapAsync(builder, options: null, authorize: null);
        Http = new HttpClient { BaseAddress = new Uri(App.Urls.Single()) };
        await App.Services.GetRequiredService<IGossipCluster>().CreateAtomicTypeAsync("shops", "document", Cancel);

        var waiting = SyncAsync(Wait(await RegisterAsync("bob")), "bob");
        await SyncAsync(Upload(await RegisterAsync(), Sale));

        Assert.Equal("""{"sold":1}""", (await waiting).Json["ranges"]![0]!["documents"]![0]!["value"]!.ToJsonString());
    }

    private GossipClusterClient ReportingWaitsTo(SemaphoreSlim arrived) => ClientThrough(async request =>
    {
        if ((await request.Content!.ReadAsStringAsync(Cancel)).Contains("\"wait\":60", StringComparison.Ordinal)) arrived.Release();
        return null;
    });
}
