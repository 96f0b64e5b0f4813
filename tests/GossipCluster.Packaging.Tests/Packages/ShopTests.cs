using System.Diagnostics;
using System.Globalization;
using System.IO.Compression;
using System.Net;
using System.Text.Json;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Packages;

/// <summary>Builds the sample in a new project that has only the packages, and runs it while nodes are killed.</summary>
public sealed class ShopTests : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-shop").FullName;
    private readonly HttpClient _http = new();

    [Fact]
    public async Task The_sample_works_from_the_packages_with_nodes_inside_and_beside_it()
    {
        TakesLong();
        await PackAsync();
        await BuildAsync("Embedded");
        await BuildAsync("Node", """<RuntimeHostConfigurationOption Include="System.GC.LOHThreshold" Value="3000000" />""");
        Assert.Equal((2_200_000, 3_000_000), (LargeObjectBytesOf("Embedded"), LargeObjectBytesOf("Node")));
        Assert.False(File.Exists($"{_folder}/Embedded/out/Yarp.ReverseProxy.dll"));
        Assert.True(File.Exists($"{_folder}/Node/out/Yarp.ReverseProxy.dll"));

        using (ClusterTurn.ForProcesses(3)) await ShopAsync("Embedded", cluster: null);
        await ShopAsync("Node", await StartCompleteAsync(3, new ClusterPlan { Processes = ["n1"] }));
    }

    protected override ValueTask CleanUpAsync()
    {
        _http.Dispose();
        Directory.Delete(_folder, recursive: true);
        return base.CleanUpAsync();
    }

    private async Task PackAsync()
    {
        string[] names =
        [
            "Core", "Json", "Documents", "Redis", "Actors", "Client", "Commands", "Server", "Embedded", "Node", "Extensions", "Aspire",
            "Offline",
        ];
        foreach (var name in names)
        {
            await Command.SucceedAsync(["dotnet", "pack", $"src/GossipCluster.{name}", "--no-build", "--disable-build-servers", "-c", Repository.BuildOutput.Split('/')[1], "-o", $"{_folder}/feed"]);
            var file = Assert.Single(Directory.GetFiles($"{_folder}/feed", $"GossipCluster.{name}.*.nupkg"));
            Assert.Equal($"GossipCluster.{name}.{VersionTests.OfPackages}.nupkg", Path.GetFileName(file));
            Assert.True(File.Exists(Path.ChangeExtension(file, "snupkg")));
            await using var package = await ZipFile.OpenReadAsync(file, Cancel);
            using var description = new StreamReader(await package.GetEntry($"GossipCluster.{name}.nuspec")!.OpenAsync(Cancel));
            Assert.Contains("Apache-2.0", await description.ReadToEndAsync(Cancel), StringComparison.Ordinal);
            Assert.NotNull(package.GetEntry("README.md"));
        }
    }

    /// <summary>Our packages go into a folder of the test. All others come from the user's cache.</summary>
    private async Task BuildAsync(string package, string ownItems = "")
    {
        var project = Directory.CreateDirectory($"{_folder}/{package}/Shop").FullName;
        var version = VersionTests.OfPackages;
        var cache = (await Command.SucceedAsync(["dotnet", "nuget", "locals", "global-packages", "--list"])).Split(':', 2)[1].Trim();
        foreach (var file in Directory.GetFiles(Repository.PathOf("docs", "samples", "Shop"), "*.cs")) File.Copy(file, Path.Combine(project, Path.GetFileName(file)));
        await File.WriteAllTextAsync($"{project}/Shop.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <RestoreAdditionalProjectSources>../../feed</RestoreAdditionalProjectSources>
                <RestorePackagesPath>../../packages</RestorePackagesPath>
                <RestoreAdditionalProjectFallbackFolders>{cache}</RestoreAdditionalProjectFallbackFolders>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="GossipCluster.{package}" Version="{version}" />
                <PackageReference Include="GossipCluster.Extensions" Version="{version}" />
                <PackageReference Include="Microsoft.Extensions.Caching.Hybrid" Version="11.0.1" />
                {ownItems}
              </ItemGroup>
            </Project>
            """, Cancel);
        await Command.SucceedAsync(["dotnet", "build", "--disable-build-servers", "-o", "../out"], project);
    }

    private int LargeObjectBytesOf(string package) =>
        JsonElement.Parse(File.ReadAllText($"{_folder}/{package}/out/Shop.runtimeconfig.json"))
            .GetProperty("runtimeOptions").GetProperty("configProperties").GetProperty("System.GC.LOHThreshold").GetInt32();

    private async Task ShopAsync(string package, ProcessCluster? cluster)
    {
        using var ports = PortRange.Take();
        string[] store = cluster is null ? [] : [$"--ConnectionStrings:store={string.Join(',', cluster.Select(node => node.Url))}"];
        string[] arguments = [$"{_folder}/{package}/out/Shop.dll", "three", $"--port={ports.First}", .. store];
        using var launcher = Platform.Start(new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = $"{_folder}/{package}",
            RedirectStandardOutput = true,
            UseShellExecute = false,
        });
        using var first = Process.GetProcessById(int.Parse((await launcher.StandardOutput.ReadLineAsync(Cancel))!.Split(' ')[^1], CultureInfo.InvariantCulture));
        var log = launcher.StandardOutput.ReadToEndAsync(Cancel);
        try
        {
            string[] shops = [.. Enumerable.Range(ports.First, 3).Select(port => $"http://127.0.0.1:{port}")];
            foreach (var shop in shops) await ShowsAsync($"{shop}/health", "Healthy");
            await UseAsync(shops[0], shops[1], "tea", sale: "true");
            await ShowsAsync($"{shops[2]}/carts/ann", "tea");

            if (cluster is null) first.Kill();
            else await cluster[0].KillAsync();

            await UseAsync(shops[1], shops[2], "milk", sale: "false");
            await ShowsAsync($"{shops[2]}/carts/ann", """{"item":"tea","quantity":1},{"item":"milk","quantity":1}""");

            // A checkout without an answer may have happened, so only the list of orders can say that it is done.
            await Eventually.EqualAsync(true, async cancel =>
            {
                using var checkout = await _http.PostAsync($"{shops[1]}/orders/ann", null, cancel);
                if (checkout.StatusCode == HttpStatusCode.InternalServerError) return false;
                return (await GetAsync($"{shops[2]}/orders/ann")).Contains("milk", StringComparison.Ordinal);
            }, Patience, Cancel);
            await ShowsAsync($"{shops[2]}/carts/ann", "OK []");
        }
        finally
        {
            launcher.Kill(entireProcessTree: true);
            TestContext.Current.TestOutputHelper?.WriteLine(await log);
        }

        NodeFailures.AssertNoneIn(await log);
    }

    /// <summary>What is done through one instance shows on the other.</summary>
    private async Task UseAsync(string one, string other, string item, string sale)
    {
        foreach (var path in (string[])[$"products/{item}?price=2&stock=1000", $"sale/{sale}"])
        {
            await Eventually.EqualAsync(HttpStatusCode.OK, async cancel => (await _http.PutAsync($"{one}/{path}", null, cancel)).StatusCode, Patience, Cancel);
        }

        await Eventually.EqualAsync(
            HttpStatusCode.OK, async cancel => (await _http.PostAsync($"{one}/carts/ann/{item}", null, cancel)).StatusCode,
            Patience, Cancel);
        await ShowsAsync($"{other}/carts/ann", item);
        await ShowsAsync(other, $"\"sale\":{sale}");
        await Eventually.EqualAsync(true, async _ => await GetAsync($"{one}/prices/{item}") is ['O', 'K', ..] price && price == await GetAsync($"{other}/prices/{item}"), Patience, Cancel);

        // Each attempt has a new user, because a window can end in between and a busy machine can be late.
        await Eventually.EqualAsync(5, async _ =>
        {
            var (user, coupons) = (Guid.NewGuid(), 0);
            for (var i = 0; i < 8; i++) coupons += await GetAsync($"{(i % 2 == 0 ? one : other)}/coupons/{user}") is ['O', 'K', ..] ? 1 : 0;
            return coupons;
        }, Patience, Cancel);
    }

    private Task ShowsAsync(string url, string expected) =>
        Eventually.TrueAsync(async _ => await GetAsync(url) is var answer && answer.Contains(expected, StringComparison.Ordinal) ? null : $"{url}: {answer}", Patience, Cancel);

    private async Task<string> GetAsync(string url)
    {
        try
        {
            using var answer = await _http.GetAsync(url, Cancel);
            return $"{answer.StatusCode} {await answer.Content.ReadAsStringAsync(Cancel)}";
        }
        catch (HttpRequestException refused)
        {
            return refused.Message;
        }
    }
}
