using System.Diagnostics;
using System.Globalization;
using System.Net;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Docs;

/// <summary>Runs examples against <c>gossip dev</c>. Most share one cluster, because its start takes longer than a page.</summary>
public sealed class ClusterExampleTests
{
    // Its examples cut a node off and delete a disk, so they get a cluster of their own.
    private const string Healing = "docs/start/healing.md";

    // The comments of these pages show values that the examples of other pages would change.
    private static readonly string[] First = ["docs/develop/http.md", "docs/develop/moving-from-redis.md", "README.md"];

    private static readonly Page[] Recipes = [.. Page.All.Where(page => page.Name.StartsWith("docs/recipes/", StringComparison.Ordinal))];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_shell_examples_of_all_pages_do_what_they_say_and_the_rate_limit_answers_429()
    {
        LongTests.Require();
        RequireShell();
        Platform.Require("redis-cli");
        await using var cluster = new GossipDev();
        await cluster.ReadyAsync(Cancel);

        List<string> problems = [];
        var pages = First.Select(Page.Of).Union(Page.All).Except(Recipes);
        foreach (var page in pages.Where(page => page.Name != Healing && page.BlocksIn("bash").Count > 0))
        {
            problems.AddRange(await ShellExample.RunAsync(page, cluster));
        }

        Assert.True(problems.Count == 0, string.Join('\n', problems));
        Assert.Equal(HttpStatusCode.TooManyRequests, await FirstRefusalAsync(Page.Of("src/GossipCluster.Extensions/README.md"), cluster));
    }

    [Fact]
    public async Task The_cluster_heals_as_its_page_shows()
    {
        LongTests.Require();
        RequireShell();
        const string route = "GOSSIPCLUSTER__DISSEMINATION__ROUTE";
        var page = Page.Of(Healing);
        await using var cluster = new GossipDev(new Dictionary<string, string>(StringComparer.Ordinal) { [route] = "cooperative" });
        await cluster.ReadyAsync(Cancel);

        var problems = await ShellExample.RunAsync(page, cluster);

        Assert.Equal($"{route}=cooperative gossip dev --data {ShellExample.DataFolder} --fresh", page.BlocksIn("sh").Single().Trim());
        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }

    [Fact]
    public async Task The_programs_and_commands_of_the_recipes_print_what_their_comments_say()
    {
        LongTests.Require();
        RequireShell();
        Platform.Require("redis-cli");
        await using var cluster = new GossipDev();
        await cluster.ReadyAsync(Cancel);

        Assert.NotEmpty(Recipes);
        foreach (var page in Recipes)
        {
            await RunAsync(page, page.BlocksIn("csharp").Single());
            Assert.All(await ShellExample.RunAsync(page, cluster), Assert.Fail);
        }

        var queries = Page.Of("docs/develop/dotnet-queries.md");
        await RunAsync(queries, queries.BlocksIn("csharp")[0]);

        async Task RunAsync(Page page, string block)
        {
            var program = ShellExample.ForTest(block, cluster);
            var printing = program.Split('\n').Where(line => line.Contains("Console.WriteLine", StringComparison.Ordinal));

            var output = await Command.SucceedAsync(["dotnet", .. CSharpExample.Build(page, program, "recipe")]);

            Assert.Equal(printing.Select(line => line.Split("// ")[1]), output.TrimEnd().Split('\n'));
        }
    }

    private static void RequireShell()
    {
        Platform.RequireLinux("the shell examples");
        foreach (var program in (string[])["bash", "curl", "jq"]) Platform.Require(program);
    }

    /// <summary>Runs the page's application, and sends more requests than the windows of that time allow.</summary>
    private static async Task<HttpStatusCode?> FirstRefusalAsync(Page page, GossipDev cluster)
    {
        using var ports = PortRange.Take();
        using var http = new HttpClient { BaseAddress = new Uri(UrlOf(ports.First)) };
        var folder = Directory.CreateTempSubdirectory("gossip-example-");
        string[] arguments =
        [
            .. CSharpExample.Build(page, page.BlocksIn("csharp").Single(), "rate-limit"),
            $"--urls={UrlOf(ports.First)}", $"--ConnectionStrings:store={UrlOf(cluster.HttpPort)}", "--Logging:LogLevel:Default=Error",
        ];
        using var application = Platform.Start(new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = folder.FullName });
        try
        {
            await Eventually.EqualAsync(HttpStatusCode.OK, StatusAsync, TimeSpan.FromMinutes(2), Cancel);

            // Each minute that begins brings 100 more permits.
            var sending = Stopwatch.StartNew();
            for (var request = 0; request < 100 * (2 + Math.Min(5, (int)sending.Elapsed.TotalMinutes)); request++)
            {
                if (await StatusAsync(Cancel) is not HttpStatusCode.OK and var refusal) return refusal;
            }

            return null;
        }
        finally
        {
            Platform.End(application);
            await application.WaitForExitAsync(CancellationToken.None);
            folder.Delete(recursive: true);
        }

        async Task<HttpStatusCode> StatusAsync(CancellationToken cancel)
        {
            using var answer = await http.GetAsync(new Uri("/sale", UriKind.Relative), cancel);
            return answer.StatusCode;
        }
    }

    private static string UrlOf(int port) => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}");
}
