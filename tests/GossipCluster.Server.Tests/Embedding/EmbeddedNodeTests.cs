using GossipCluster.Client;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Tests.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace GossipCluster.Node.Tests.Embedding;

/// <summary>An application with a node inside. Its own authorization admits requests with the token "operator".</summary>
public sealed class Application : IHttpNode, IAsyncLifetime
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("gossip-embedded");
    private readonly PortRange _ports = PortRange.Take();
    private WebApplication _app = null!;

    public Uri Address => new($"http://127.0.0.1:{_ports.First}");

    public IServiceProvider Services => _app.Services;

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateBuilder(
            [$"--urls={Address}", $"--GossipCluster:Remote=127.0.0.1:{_ports.First + 1}", $"--GossipCluster:CLUSTER_SECRET={ClusterSecret.Create()}", "--GossipCluster:Repair:SyncInterval=2s"]);
        builder.Logging.ClearProviders();
        builder.AddGossipCluster(options => (options.Data, options.StartTimeout, options.Settings["partitions"]) = (_data.FullName, TimeSpan.FromMinutes(3), "4"));
        builder.Services.AddAuthorization().AddAuthentication().AddBearerToken();
        Microsoft.AspNetCore.DataProtection.DataProtectionBuilderExtensions.PersistKeysToFileSystem(builder.Services.AddDataProtection(), _data.CreateSubdirectory("keys"));
        _app = builder.Build();
        _app.MapHealthChecks("/health");
        var operators = _app.MapGroup(string.Empty).RequireAuthorization(policy => policy.RequireAssertion(check => ((HttpContext)check.Resource!).Request.Headers.Authorization == "Bearer operator"));
        operators.MapGossipCluster();
        operators.MapGossipDashboard("/admin/store");
        _app.MapGossipDashboard();
        _app.MapGossipCluster("/forgotten");
        _app.MapGroup("/public").AllowAnonymous().MapGossipCluster().RequireAuthorization(policy => policy.RequireRole("operator"));
        await _app.StartAsync(TestContext.Current.CancellationToken);
    }

    public async Task StopAsync()
    {
        await _app.StopAsync(CancellationToken.None);
        await _app.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _ports.Dispose();
        _data.Delete(recursive: true);
    }
}

/// <summary>Nodes in one process share their instruments, so these tests do not run beside those of metrics.</summary>
[CollectionDefinition(nameof(Application), DisableParallelization = true)]
public sealed class ApplicationTests : ICollectionFixture<Application>;

[Collection(nameof(Application))]
public sealed class EmbeddedNodeTests(Application application) : TypedApiContract
{
    protected override IGossipCluster Store => application.Services.GetRequiredService<IGossipCluster>();

    [Fact]
    public async Task The_node_stops_with_the_application_and_starts_again_with_its_data()
    {
        await Store.Counters.IncrementAsync("b", "kept", cancel: Cancel);

        await application.StopAsync();
        await application.InitializeAsync();

        Assert.Equal(1, (await Store.Counters.ReadAsync("b", "kept", cancel: Cancel)).Value);
        await Eventually.EqualAsync("Healthy", async _ => (await application.GetAsync("/health")).Body, TimeSpan.FromMinutes(1), Cancel);
    }

    [Theory]
    [InlineData("StartTimeout=soon", "GossipCluster:StartTimeout is 'soon'")]
    [InlineData("ClusterSecretFile=nowhere", "GossipCluster:ClusterSecretFile must name a file")]
    [InlineData("Repiar:SyncInterval=2s", "no setting GossipCluster:Repiar:SyncInterval. Did you mean GossipCluster:Repair:SyncInterval?")]
    [InlineData("Repair:SyncInterval=soon", "GossipCluster:Repair:SyncInterval is 'soon'")]
    [InlineData("ClusterSecret=guess", "GossipCluster:ClusterSecret is not a secret that 'gossip secret' created")]
    [InlineData("Zone=a --b", "GossipCluster:Zone 'a --b' is not valid")]
    public async Task A_value_that_cannot_be_read_is_one_of_the_errors(string setting, string message)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { Args = [$"--GossipCluster:{setting}", "--GossipCluster:Weight=0"] });
        builder.AddGossipCluster();
        using var host = builder.Build();

        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync(Cancel));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Invalid_settings_stop_the_start_with_all_errors()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { Args = ["--GossipCluster:Seeds:0=n1:4053", "--GossipCluster:Remote=n1:4053", "--GossipCluster:Zoen=a"] });
        builder.AddGossipCluster();
        using var host = builder.Build();

        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync(Cancel));

        Assert.All(["GossipCluster:Name is required", "needs a secret", "no setting GossipCluster:Zoen"],
            part => Assert.Contains(part, error.Message, StringComparison.Ordinal));
    }
}

[Collection(nameof(Application))]
public sealed class MappedApiTests(Application application) : TypedApiContract, IDisposable
{
    private readonly GossipClusterClient _client = new(new GossipClusterClientOptions { Nodes = [new Uri(application.Address, "/gossip")], Token = "operator" });

    protected override IGossipCluster Store => _client;

    [Fact]
    public async Task The_application_decides_who_may_use_the_api()
    {
        var token = ("Authorization", "Bearer operator");

        Assert.Equal(403, (await application.GetAsync("/public/gossip/types")).Status);
        Assert.Equal(401, (await application.GetAsync("/gossip/types")).Status);
        Assert.Equal(403, (await application.GetAsync("/forgotten/types", token)).Status);
        Assert.Equal(403, (await application.PostAsync("/gossip" + application.PathOf("counters"), "1", token, ("Sec-Fetch-Site", "cross-site"))).Status);
        Assert.StartsWith("/gossip/types/", (await application.PostAsync("/gossip/types/counters/buckets/b/datatypes", "1", token)).Header("Location"), StringComparison.Ordinal);
        Assert.Contains("n1", (await application.PostAsync("/gossip/commands/cluster/show", "{}", token)).Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GET", "/admin/store/cluster/overview", "operator", 200)]
    [InlineData("GET", "/admin/store/dashboard", "stranger", 401)]
    [InlineData("GET", "/gossip-dashboard/dashboard", "operator", 403)]
    [InlineData("GET", "/admin/store/cluster/tokens", "operator", 404)]
    [InlineData("POST", "/admin/store/commands/token/create", "operator", 404)]
    [InlineData("PUT", "/admin/store/types/sets/props", "operator", 404)]
    public async Task The_dashboard_opens_only_what_its_page_uses(string method, string path, string token, int status) =>
        Assert.Equal(status, (await application.SendAsync(method, path, null, null, ("Authorization", $"Bearer {token}"))).Status);

    [Theory]
    [InlineData("/gossip/metrics", "gossipcluster_node_ready")]
    [InlineData("/gossip/openapi/v1.json", "Delete a datum")]
    public async Task An_application_with_the_package_Node_has_its_extras(string path, string text) =>
        Assert.Contains(text, (await application.GetAsync(path, ("Authorization", "Bearer operator"))).Body, StringComparison.Ordinal);

    public void Dispose() => _client.Dispose();
}
