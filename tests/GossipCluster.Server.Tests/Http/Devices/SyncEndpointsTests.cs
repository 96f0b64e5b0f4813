using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Devices;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Tests.Http.Data;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace GossipCluster.Node.Tests.Http.Devices;

/// <summary>The limits in front of the store. The store holds each sync until the test lets it fail.</summary>
public sealed class SyncEndpointsTests : IDisposable
{
    private const string Head = """{"version":1,"device":"till","mark":"00000000000000aa","epoch":0,""";
    private const string Wait = Head + "\"wait\":60}";
    private const string Read = Head + "\"wait\":0}";
    private const string FromStore = "503 quorum-not-reached";

    private readonly TaskCompletionSource _release = new();
    private readonly SemaphoreSlim _arrived = new(0);
    private DocumentRequests _shop = null!;
    private SyncDevice? _last;

    public void Dispose() => _arrived.Dispose();

    [Fact]
    public async Task Waiting_devices_other_devices_and_other_requests_each_have_their_own_room()
    {
        await using var node = new MemoryNode(MemoryNode.Options with { RequestsPerClientMax = 2, ConnectionsPerAddressMax = 20 });
        await StartAsync(node);
        List<Task<string>> held = [];
        foreach (var body in Enumerable.Repeat(Wait, 10)) await HoldAsync(body);

        Assert.Equal("429 too-many-requests", await SyncAsync(Wait));
        await HoldAsync(Read);
        await HoldAsync(Read);
        Assert.Equal("429 too-many-requests", await SyncAsync(Read));
        Assert.Equal(204, (await node.PostAsync(node.PathOf("counters"), "1")).Status);

        _release.SetResult();
        Assert.All(await Task.WhenAll(held), problem => Assert.Equal(FromStore, problem));
        Assert.Equal(FromStore, await SyncAsync(Wait));

        Task HoldAsync(string body)
        {
            held.Add(SyncAsync(body));
            return Task.WhenAny(held[^1], _arrived.WaitAsync(TestContext.Current.CancellationToken));
        }
    }

    [Fact]
    public async Task A_node_that_stops_ends_the_waits()
    {
        await using var node = new MemoryNode();
        await StartAsync(node);
        var waiting = SyncAsync(Wait);
        await _arrived.WaitAsync(TestContext.Current.CancellationToken);

        node.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        Assert.Equal("503 unavailable", await waiting);
    }

    [Fact]
    public async Task A_full_node_lets_changes_wait_and_passes_on_reads_and_deletes()
    {
        await using var node = new MemoryNode { Room = new MemoryRoom(() => (0, 1 << 30)) };
        await StartAsync(node);
        _release.SetResult();
        var put = Upload("""{"key":"k","op":{"put":{"a":1}}}""");

        Assert.Equal("503 unavailable", await SyncAsync(put));
        Assert.Equal("503 unavailable", await SyncAsync(put.PadRight(100_000)));
        Assert.Equal(FromStore, await SyncAsync(Upload("""{"key":"k","delete":true}""")));
        Assert.Equal(FromStore, await SyncAsync(Read));
        Assert.Equal("413 body-too-large", await SyncAsync(Read.PadRight((1280 << 10) + 1)));

        static string Upload(string operation) =>
            $$"""{{Head}}"changes":[{"run":"00000000000000aa","start":1,"number":1,"operations":[{{operation}}]}]}""";
    }

    [Fact]
    public async Task A_node_with_little_room_takes_the_first_changes_of_an_upload()
    {
        await using var node = new MemoryNode { Room = new MemoryRoom(() => ((1 << 28) + (1 << 20), 1 << 30)) };
        await StartAsync(node);
        _release.SetResult();
        const string Put = """[{"key":"k","op":{"put":{"a":1,"b":1,"c":1}}}]""";
        var changes = Enumerable.Range(1, 1000)
            .Select(n => $$"""{"run":"00000000000000aa","start":1,"number":{{n}},"operations":{{Put}}}""");

        Assert.Equal(FromStore, await SyncAsync($$"""{{Head}}"changes":[{{string.Join(',', changes)}}]}"""));

        Assert.InRange(_last!.Changes.Count, 1, 999);
        Assert.All(_last.Changes, change => Assert.Null(change.Refusal));
    }

    [Fact]
    public async Task A_long_selection_counts_neither_for_the_size_of_a_request_nor_against_its_wait()
    {
        await using var node = new MemoryNode();
        await StartAsync(node);
        _release.SetResult();
        var access = """{"reads":[]""".PadRight((64 << 10) - 1) + "}";

        Assert.Equal(FromStore, await SyncAsync(Selected(4 << 10)));
        Assert.Equal(TimeSpan.FromSeconds(60), _last!.WaitTime);
        Assert.Equal(FromStore, await SyncAsync(Selected(1280 << 10)));
        Assert.Equal(TimeSpan.Zero, _last.WaitTime);

        string Selected(int ownBytes) => $$"""{"access":{{access}},{{Wait.PadRight(ownBytes)[1..]}}""";
    }

    [Fact]
    public async Task No_device_reaches_the_store_while_a_backup_is_restored()
    {
        await using var node = new MemoryNode();
        await StartAsync(node);
        _release.SetResult();

        await node.SendAsync("PUT", "/cluster/restore", Encoding.UTF8.GetBytes("""{"backup":"b"}"""), "application/json");
        Assert.Equal("503 unavailable", await SyncAsync(Read));

        await node.PostAsync("/cluster/restore/complete", "{}");
        Assert.Equal(FromStore, await SyncAsync(Read));
        Assert.Equal(new History(node.Cluster.Id, Era: 0), _last!.History);
    }

    private async Task StartAsync(MemoryNode node)
    {
        await node.InitializeAsync();
        var props = Encoding.UTF8.GetBytes("""{"props":{"datatype":"document","atomic":true}}""");
        Assert.Equal(201, (await node.SendAsync("PUT", "/types/tills", props, "application/json")).Status);
        _shop = new DocumentRequests(node.Address, "tills");
        node.Store.OnWriteAsync = async command =>
        {
            if (command.Operation is not SyncDevice sync) return null;

            _last = sync;
            _arrived.Release();
            await _release.Task;
            return new WriteReply.Unsatisfied("No majority.");
        };
    }

    private async Task<string> SyncAsync(string json) => DocumentRequests.ProblemOf(await _shop.WriteAsync("POST", "sync?user=ann", json));
}
