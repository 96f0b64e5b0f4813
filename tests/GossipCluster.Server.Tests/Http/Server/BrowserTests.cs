using System.Diagnostics;
using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace GossipCluster.Node.Tests.Http.Server;

/// <summary>The pages of a node in a browser, as Chromium shows them after their scripts have run.</summary>
public sealed partial class BrowserTests(MemoryNode node) : IClassFixture<MemoryNode>
{
    [Fact]
    public async Task The_root_page_has_an_example_and_working_links()
    {
        var page = await OpenAsync("/");

        Assert.Contains("<h1>GossipCluster</h1>", page, StringComparison.Ordinal);
        Assert.Contains($"curl {node.Address}types/counters/", page, StringComparison.Ordinal);
        var links = Link().Matches(page).Select(link => link.Groups["to"].Value).ToArray();
        Assert.Equal(["/dashboard", "/docs", "/health/ready", "/cluster/members", "/metrics"], links);
        foreach (var link in links) Assert.InRange((await node.GetAsync(link)).Status, 200, 302);
    }

    [Fact]
    public async Task The_docs_begin_with_data_and_do_not_advertise_other_services()
    {
        var page = await OpenAsync("/docs");

        Assert.Equal("Data", Heading().Match(page).Groups["text"].Value);
        var text = NoText().Replace(page, " ");
        foreach (var alien in new[] { "Endpoints ", "Developer Tools", "Deploy", "Generate SDK", "Open API Client" }) Assert.DoesNotContain(alien, text, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task A_page_whose_host_name_was_pointed_to_the_node_gets_nothing()
    {
        var page = await OpenAsync("/cluster/members", host: "evil.example");
        Assert.Contains("in place of this host name", page, StringComparison.Ordinal);
        Assert.DoesNotContain("members", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_page_of_another_site_changes_nothing()
    {
        node.Repairs.Orders.Clear();
        await using var site = await EvilSite.StartAsync($$"""
            <script>
            (async () => {
              for (const path of ["/cluster/sync", "/cluster/hints/drop"]) await fetch("{{node.Address.GetLeftPart(UriPartial.Authority)}}" + path, { method: "POST", mode: "no-cors" });
              document.body.append("all requests " + "are sent");
            })();
            </script>
            """);

        Assert.Contains("all requests are sent", await OpenAsync("/", site.Address), StringComparison.Ordinal);
        Assert.Empty(node.Repairs.Orders);
    }

    [GeneratedRegex("<a href=\"(?<to>[^\"]+)\"", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Link();

    [GeneratedRegex("<h2[^>]*>(?<text>[^<]*?) *<", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Heading();

    [GeneratedRegex("<(?<tag>script|style)\\b.*?</\\k<tag>>|<[^>]*>", RegexOptions.ExplicitCapture | RegexOptions.Singleline, matchTimeoutMilliseconds: 5000)]
    private static partial Regex NoText();

    /// <summary>Opens a page and returns its content after its scripts have run.</summary>
    /// <param name="path">The path.</param>
    /// <param name="site">The site; null for the node.</param>
    /// <param name="host">A host name that the browser resolves to 127.0.0.1; null for the address of the site.</param>
    private async Task<string> OpenAsync(string path, Uri? site = null, string? host = null)
    {
        LongTests.Require();
        var url = new UriBuilder(new Uri(site ?? node.Address, path));
        if (host is not null) url.Host = host;
        var browser = Platform.Require("chromium");
        var profile = Directory.CreateTempSubdirectory("gossip-browser");
        try
        {
            using var process = Platform.Start(new ProcessStartInfo(browser,
            [
                "--headless", "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync",
                $"--user-data-dir={profile.FullName}", "--virtual-time-budget=10000", "--host-resolver-rules=MAP *.example 127.0.0.1", "--dump-dom", url.Uri.ToString(),
            ]) { RedirectStandardOutput = true, RedirectStandardError = true, UseShellExecute = false })!;
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
            deadline.CancelAfter(TimeSpan.FromMinutes(1));
            try
            {
                var errors = process.StandardError.ReadToEndAsync(deadline.Token);
                var page = await process.StandardOutput.ReadToEndAsync(deadline.Token);
                await process.WaitForExitAsync(deadline.Token);
                return page.Length > 0 ? page : throw new InvalidOperationException(await errors);
            }
            finally
            {
                process.Kill(entireProcessTree: true);
            }
        }
        finally
        {
            profile.Delete(recursive: true);
        }
    }

    /// <summary>A web site that serves one page.</summary>
    private sealed class EvilSite(WebApplication app) : IAsyncDisposable
    {
        public Uri Address => new(app.Urls.Single());

        public static async Task<EvilSite> StartAsync(string page)
        {
            var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
            builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
            var app = builder.Build();
            app.Run(http =>
            {
                http.Response.ContentType = "text/html";
                return http.Response.WriteAsync($"<!DOCTYPE html><body>{page}</body>");
            });
            await app.StartAsync(TestContext.Current.CancellationToken);
            return new EvilSite(app);
        }

        public ValueTask DisposeAsync() => app.DisposeAsync();
    }
}
