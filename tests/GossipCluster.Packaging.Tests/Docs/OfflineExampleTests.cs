using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Docs;

public sealed class OfflineExampleTests
{
    // The example of conflicts has no sign-in.
    private const string MapJobs =
        """app.MapGossipOffline("/jobs/sync", "shops", _ => OfflineAccess.Write, new() { UserName = _ => "a" });""";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_first_device_signs_in_to_the_first_endpoint_and_its_sales_reach_another_device()
    {
        LongTests.Require();
        await using var cluster = new GossipDev();
        await cluster.ReadyAsync(Cancel);
        using var client = new GossipClusterClient(UrlOf(cluster.HttpPort));
        await client.CreateAtomicTypeAsync("shops", "document", Cancel);

        using var ports = PortRange.Take();
        var url = UrlOf(ports.First);
        using var http = new HttpClient { BaseAddress = new Uri(url) };
        var folder = Directory.CreateTempSubdirectory("gossip-example-");
        string[] till = ["dotnet", .. Build("offline"), "s3cret"];
        string[] arguments =
        [
            .. Build("offline-endpoint"), $"--urls={url}", $"--ConnectionStrings:store=Nodes={UrlOf(cluster.HttpPort)}",
            "--Secrets:shop-17=s3cret", "--Logging:LogLevel:Default=Error",
        ];
        using var application = Platform.Start(new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = folder.FullName,

            // ASP.NET Core stores the keys of its tokens there.
            Environment = { ["LOCALAPPDATA"] = folder.FullName },
        });
        try
        {
            await Eventually.EqualAsync(HttpStatusCode.Unauthorized, SignInWronglyAsync, TimeSpan.FromMinutes(2), Cancel);

            Assert.Equal("Totals { Cents = 350 } 1", await SellAsync("first"));
            Assert.Equal("Totals { Cents = 700 } 2", await SellAsync("second"));

            var resolved = await Command.SucceedAsync(["dotnet", .. Build("offline-conflicts", "/jobs")], folder.FullName);
            Assert.Equal("Job { Site = Mill Lane, Notes = Valve ordered. Leak fixed., Done = True }", resolved.Trim());
        }
        finally
        {
            Platform.End(application);
            await application.WaitForExitAsync(CancellationToken.None);
            folder.Delete(recursive: true);
        }

        string[] Build(string name, string path = "")
        {
            var page = Page.Of($"docs/develop/{name}.md");
            var program = page.BlocksIn("csharp")[0].Replace(UrlOf(5000), url + path, StringComparison.Ordinal);
            return CSharpExample.Build(page, program.Replace("app.Run();", $"{MapJobs} app.Run();", StringComparison.Ordinal), name);
        }

        async Task<string> SellAsync(string device)
        {
            var output = await Command.SucceedAsync(till, folder.CreateSubdirectory(device).FullName);
            return output.Trim().ReplaceLineEndings(" ");
        }

        async Task<HttpStatusCode> SignInWronglyAsync(CancellationToken cancel)
        {
            using var answer = await http.PostAsJsonAsync("/login", new { shop = "shop-17", secret = "wrong" }, cancel);
            return answer.StatusCode;
        }
    }

    [Theory]
    [InlineData("offline-file")]
    [InlineData("offline-queries")]
    public async Task An_example_without_a_server_prints_what_its_comments_say(string name)
    {
        LongTests.Require();
        using var ports = PortRange.Take();
        var page = Page.Of($"docs/develop/{name}.md");
        var program = page.BlocksIn("csharp")[0].Replace(UrlOf(5000), UrlOf(ports.First), StringComparison.Ordinal);
        var printing = program.Split('\n').Where(line => line.Contains("Console.WriteLine", StringComparison.Ordinal));
        var folder = Directory.CreateTempSubdirectory("gossip-example-");
        try
        {
            var output = await Command.SucceedAsync(["dotnet", .. CSharpExample.Build(page, program, name)], folder.FullName);

            Assert.Equal(printing.Select(line => line.Split("// ")[1]), output.TrimEnd().Split(Environment.NewLine));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static string UrlOf(int port) => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}");
}
