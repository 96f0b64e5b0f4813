using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Deque.AxeCore.Playwright;
using GossipCluster.MultiNode.TestKit;
using Microsoft.Playwright;

namespace GossipCluster.Node.Tests.Dashboard;

/// <summary>The dashboard in Chromium. With <c>GOSSIPCLUSTER_SCREENSHOTS=DIRECTORY</c>, every inspection leaves pictures there.</summary>
internal sealed class DashboardPage(IPlaywright playwright, IBrowser browser, IPage page) : IAsyncDisposable
{
    private const float PatienceMs = 120_000;

    // Half of the screen of a phone.
    private const int ContentTopMax = 330;

    private readonly ConcurrentQueue<string> _errors = new();

    public IPage Page => page;

    public static async Task<DashboardPage> StartAsync(BrowserNewPageOptions? options = null)
    {
        LongTests.Require();
        var chromium = Platform.Require("chromium");
        var playwright = await Playwright.CreateAsync();
        var browser = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = chromium, Args = ["--disable-gpu", "--disable-quic", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"] });
        var dashboard = new DashboardPage(playwright, browser, await browser.NewPageAsync(options));
        dashboard.Page.SetDefaultTimeout(PatienceMs);
        dashboard.Page.PageError += (_, error) => dashboard._errors.Enqueue(error);
        dashboard.Page.Console += (_, message) =>
        {
            if (message.Text.Contains("Content Security Policy", StringComparison.Ordinal)) dashboard._errors.Enqueue(message.Text);
        };
        return dashboard;
    }

    public Task OpenAsync(Uri site, string path) => page.GotoAsync(new Uri(site, path).AbsoluteUri);

    public Task FollowAsync(string link) => page.GetByRole(AriaRole.Link, new() { Name = link, Exact = true }).ClickAsync();

    /// <summary>Uses the keyboard, so that the tests show that it is enough.</summary>
    public Task PressAsync(string button) => page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true, Disabled = false }).PressAsync("Enter");

    /// <summary>Waits until the visible text of an element matches a regular expression.</summary>
    public async Task ShowsAsync(string selector, string pattern)
    {
        try
        {
            await Assertions.Expect(page.Locator(selector).Filter(new() { Visible = true }))
                .ToHaveTextAsync(RegexOf(pattern), new() { Timeout = PatienceMs, UseInnerText = true });
        }
        catch (PlaywrightException failed)
        {
            // The cause is often in another part of the page.
            var notes = await page.Locator("#state, .error").AllInnerTextsAsync();
            throw new PlaywrightException($"The page says: {string.Join(" | ", notes).ReplaceLineEndings(" ")}", failed);
        }
    }

    /// <summary>Continues a search until an element matches. Each step has a time limit, so a busy node needs more steps.</summary>
    /// <param name="more">The selector of the button that continues the search.</param>
    public Task SearchesUntilAsync(string selector, string pattern, string more) => Eventually.TrueAsync(
        async _ =>
        {
            var text = await page.Locator(selector).InnerTextAsync();
            if (RegexOf(pattern).IsMatch(text)) return null;

            // A key press would wait for a button that has just disappeared.
            await page.Locator(more).EvaluateAsync("button => button.hidden || button.click()");
            return $"{selector} does not match {pattern}: {text}";
        },
        TimeSpan.FromMilliseconds(PatienceMs),
        TestContext.Current.CancellationToken);

    /// <summary>Checks accessibility, width and where the content begins, on a phone and a desktop, in both themes.</summary>
    public async Task InspectAsync(string name)
    {
        var folder = Environment.GetEnvironmentVariable("GOSSIPCLUSTER_SCREENSHOTS");
        (int, ColorScheme)[] views = [(390, ColorScheme.Light), (1440, ColorScheme.Dark), (390, ColorScheme.Dark), (1440, ColorScheme.Light)];
        foreach (var (width, theme) in folder is null ? views[2..] : views)
        {
            await page.SetViewportSizeAsync(width, 760);
            await page.EmulateMediaAsync(new() { ColorScheme = theme });
            if (folder is not null) await page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"{name}-{width}-{theme}.png"), FullPage = true });
            Assert.InRange(await page.EvaluateAsync<int>("document.documentElement.scrollWidth"), 0, width);
            Assert.InRange(await page.EvaluateAsync<int>("document.querySelector('.page:not([hidden])').offsetTop"), 0, ContentTopMax);
            var violations = (await page.RunAxe()).Violations.SelectMany(rule => rule.Nodes.Select(node => $"{name}, {width}, {theme}: {rule.Help}: {node.Html}")).ToList();
            Assert.True(violations.Count == 0, string.Join('\n', violations));
        }

        Assert.True(_errors.IsEmpty, string.Join('\n', _errors));
    }

    public async ValueTask DisposeAsync()
    {
        await browser.DisposeAsync();
        playwright.Dispose();
    }

    private static Regex RegexOf(string pattern) => new(pattern, RegexOptions.Singleline, TimeSpan.FromSeconds(5));
}
