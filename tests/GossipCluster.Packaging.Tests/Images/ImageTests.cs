using System.Globalization;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using GossipCluster.Client;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Images;

/// <summary>Runs the image and the three nodes of <c>compose.yaml</c> without a container engine, but with the same files, user, environment and signals.</summary>
public sealed class ImageTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-image-").FullName;
    private readonly HttpClient _http = new();
    private readonly List<Container> _containers = [];

    private string? Administrator { get; set; }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync()
    {
        Platform.RequireLinux("the image");

        // The image's user needs access to the files and volumes.
        Platform.SetMode(_folder, "755");
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(null)]
    [InlineData("20001:20002")]
    public async Task Three_nodes_of_the_image_form_a_cluster_that_keeps_its_data_and_stops_on_SIGTERM(string? user)
    {
        LongTests.Require();
        Platform.Require("tini");
        var (image, compose) = (Dockerfile.Read(), new ComposeFile());
        var app = await ImageFiles.MakeAsync(image, _folder);
        using var turn = ClusterTurn.ForProcesses(3);
        var addresses = AddressesOf(compose.Services.Select(service => service.Name));
        user ??= image.Single("USER").Arguments;
        Container ContainerOf(NodeService service) => new(image, app, _folder, service, addresses) { UserIds = user };
        _containers.AddRange(compose.Nodes.Select(ContainerOf));
        Administrator = await RunSecretServiceAsync(compose, ContainerOf);
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Administrator);

        Assert.Equal(1, (await _containers[0].CheckHealthAsync()).Code);
        foreach (var container in _containers)
        {
            await container.MakeVolumeAsync();
            container.Start();
        }

        await WaitCompleteAsync();
        foreach (var container in _containers) Assert.Equal((0, string.Empty), await container.CheckHealthAsync());
        var written = await _http.PostAsJsonAsync($"{_containers[0].Url}/types/counters/buckets/b/datatypes/k", new { increment = 5 }, Cancel);
        Assert.True(written.IsSuccessStatusCode, await written.Content.ReadAsStringAsync(Cancel));
        using (var tcp = new System.Net.Sockets.TcpClient(addresses["n1"], 6379))
        using (var redis = new RedisClient(tcp.GetStream()))
        {
            Assert.Contains("OK", await redis.RunAsync($"AUTH {Administrator}"), StringComparison.Ordinal);
        }

        // An upgrade: a new container on the same volume.
        Assert.Equal(0, await _containers[0].StopAsync(TimeSpan.FromSeconds(60)));
        Assert.Contains("Handed off in", _containers[0].Output, StringComparison.Ordinal);
        await AssertOwnerAsync(_containers[0].Volume, user);
        Assert.Equal(Administrator, await RunSecretServiceAsync(compose, ContainerOf));
        _containers[0].Start();
        await WaitCompleteAsync();
        Assert.Contains("\"value\":5", await _http.GetStringAsync($"{_containers[0].Url}/types/counters/buckets/b/datatypes/k?r=1", Cancel), StringComparison.Ordinal);

        // Permanent removal: an orchestrator runs this hook before SIGTERM.
        var (code, said) = await _containers[2].ExecAsync("gossip", "cluster", "leave", "--wait");
        Assert.True(code == 0, said);
        Assert.Equal(0, await _containers[2].StopAsync(TimeSpan.FromSeconds(60)));
        Assert.Contains("\"value\":5", await _http.GetStringAsync($"{_containers[0].Url}/types/counters/buckets/b/datatypes/k", Cancel), StringComparison.Ordinal);
        Assert.Equal([true, true, false], _containers.Select(container => container.IsRunning));
        foreach (var container in _containers) NodeFailures.AssertNoneIn(container.Output);
    }

    public async ValueTask DisposeAsync()
    {
        var failed = TestContext.Current.TestState?.Result == TestResult.Failed;
        foreach (var container in _containers)
        {
            if (failed) TestContext.Current.TestOutputHelper?.WriteLine($"--- {container.Name}\n{container.Output}");
            await container.DisposeAsync();
        }

        _http.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Runs the service that precedes each start of a node. Returns the administrator's token for its secret.</summary>
    private static async Task<string> RunSecretServiceAsync(ComposeFile compose, Func<NodeService, Container> containerOf)
    {
        var (name, settings) = compose.Services.Single(service => service.Name == "secret");
        var environment = new Dictionary<string, string> { ["GOSSIP_CLUSTER_SECRET"] = string.Empty };
        await using var container = containerOf(new NodeService(name, environment, Port: 0, Yaml.Texts(settings["volumes"])));
        await container.MakeVolumeAsync();

        var (code, output) = await container.ExecAsync(Yaml.Texts(settings["entrypoint"]));

        Assert.True(code == 0, output);
        var secret = await File.ReadAllTextAsync(Directory.GetFiles(container.Volume).Single(), Cancel);
        return AdminToken.Of(ClusterSecret.TryParse(secret)!)[0];
    }

    /// <summary>Gives each service its own loopback address, so that all services can use the same ports.</summary>
    private static Dictionary<string, string> AddressesOf(IEnumerable<string> services)
    {
        var net = string.Create(CultureInfo.InvariantCulture, $"127.{Random.Shared.Next(16, 255)}.{Random.Shared.Next(1, 255)}");
        return services.Select((name, index) => (Name: name, Address: string.Create(CultureInfo.InvariantCulture, $"{net}.{index + 1}")))
            .ToDictionary(host => host.Name, host => host.Address, StringComparer.Ordinal);
    }

    private async Task WaitCompleteAsync()
    {
        foreach (var container in _containers)
        {
            using var client = new GossipClusterClient(new GossipClusterClientOptions { Nodes = [new Uri(container.Url)], Token = Administrator });
            await Eventually.TrueAsync(
                async token =>
                {
                    if (await client.ReadinessAsync(token) is { IsReady: false } not) return $"{container.Name}: {not.Sentence}";
                    var reached = (await client.MembersAsync(token)).Count(member => member.Reachable || member.Name == container.Name);
                    return reached == _containers.Count ? null : $"{container.Name} reaches {reached} of {_containers.Count}";
                },
                Patience,
                Cancel);
        }
    }

    private static async Task AssertOwnerAsync(string volume, string user)
    {
        var files = Directory.GetFiles(volume, "*", SearchOption.AllDirectories);
        Assert.NotEmpty(files);
        if (!Platform.IsLinuxRoot) return;
        var owners = (await Command.SucceedAsync(["stat", "-c", "%u:%g", .. files])).Split('\n', StringSplitOptions.RemoveEmptyEntries).Distinct(StringComparer.Ordinal);
        Assert.Equal([user], owners);
    }
}
