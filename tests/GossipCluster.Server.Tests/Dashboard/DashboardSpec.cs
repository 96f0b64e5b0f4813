using System.Globalization;
using System.Threading.Channels;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Overview;
using GossipCluster.Node.Telemetry;
using GossipCluster.Node.Tests.Embedding;
using GossipCluster.Node.Tests.Http;
using GossipCluster.Node.Tests.Http.Cluster;
using Microsoft.Playwright;

namespace GossipCluster.Node.Tests.Dashboard;

[Collection(nameof(Application))]
public sealed class DashboardSpec(Application application) : ClusterTest
{
    private const string AllIsWell = @"^All reads and writes are served\.\s*$";

    [Fact]
    public async Task A_visitor_of_gossip_dev_sees_cuts_pauses_and_kills_heal()
    {
        await using var page = await DashboardPage.StartAsync();
        await using var dev = new GossipDev();
        await page.OpenAsync(await dev.ReadyAsync(Cancel), "/");
        await page.ShowsAsync(".healthy h1", AllIsWell);
        await page.ShowsAsync("#node-table", @"(n\d\s+Up\s+–\s+\d+\.\d+\S*\s+\d+ (s|min).*?B of .*?B free of .*?B\s*){3}$");
        await page.InspectAsync("healthy");

        await CutAndHealAsync(page, dev.HttpPort);

        await page.PressAsync("Pause n1");
        await page.ShowsAsync("h1", "n1 does not answer");
        await page.PressAsync("Resume n1");
        await page.ShowsAsync(".healthy h1", AllIsWell);

        // The page has used n2 since n1 was paused.
        await page.PressAsync("Kill n2");
        await page.ShowsAsync(".at-risk h1", @"^n2 does not answer\. All reads and writes are served");
        await page.FollowAsync("n2 does not answer.");
        await page.ShowsAsync("#node-table", @"n2\s+No answer");
        await page.ShowsAsync("#findings", "n2 is down.*gossip cluster leave n2");
        await page.FollowAsync("Ring");
        await page.ShowsAsync("#shares", "n2 33%, no answer");
        await page.PressAsync("Start n2");
        await page.ShowsAsync(".healthy h1", AllIsWell);

        await page.FollowAsync("Traffic");
        await page.Page.Locator("[aria-label^='Writes per second']:not([aria-label$=': 0'])").WaitForAsync();
        await page.InspectAsync("traffic");

        // The list of keys has read the counter twice. Looking at its copies is no traffic.
        var reads = await page.Page.Locator("[aria-label^='Reads per second']").GetAttributeAsync("aria-label");
        Assert.Matches(@": 0(\.[012]\d*)?$", reads);

        await BrowseRedisKeysAsync(page, dev.RedisPort);
        await RemoveNodeAsync(page);
    }

    [Fact]
    public async Task A_visitor_cuts_a_region_off_and_sees_it_fall_behind_and_catch_up()
    {
        await using var page = await DashboardPage.StartAsync();
        await using var dev = new GossipDev("--regions", "eu:west,us", "--nodes", "2", "--latency", "80ms");
        await page.OpenAsync(await dev.ReadyAsync(Cancel), "/");
        await page.ShowsAsync("#node-table", "n1 in eu:west.*n2 in us");

        await page.PressAsync("Cut region eu:west");
        await page.PressAsync("Start writes");
        await page.ShowsAsync("#region-table", @"eu:west\s+us\s+down\s+[1-9].*us\s+eu:west\s+down\s+[1-9]");
        await page.ShowsAsync(".at-risk h1", @"^Region eu:west is cut off from region us\. Reads and writes are served, unless");
        await page.ShowsAsync("#findings article:first-of-type h3", @"^Region us refuses locks.*cut off from region us\.$");
        await page.InspectAsync("regions");

        await page.PressAsync("Stop the writes");
        await page.PressAsync("Heal region eu:west");
        await page.ShowsAsync("#region-table", @"eu:west\s+us\s+up\s+0\s.*us\s+eu:west\s+up\s+0\s");
    }

    [Fact]
    public async Task A_token_decides_what_the_page_shows_and_a_dead_node_is_not_shown_as_healthy()
    {
        await using var page = await DashboardPage.StartAsync();
        var secret = new Dictionary<string, string> { ["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create() };
        var cluster = await StartCompleteAsync(2, new ClusterPlan { Processes = ["n1"], Environment = secret });
        var created = await cluster[0].Client.JsonAsync(HttpMethod.Post, "/cluster/tokens", """{"name":"viewer","permissions":["observe"]}""", cancel: Cancel);

        await page.OpenAsync(new UriBuilder(cluster[0].Url) { UserName = "viewer", Password = created.GetProperty("token").GetString() }.Uri, "/dashboard/");

        await page.ShowsAsync(".healthy h1", AllIsWell);
        await page.ShowsAsync("#findings", "Checked at");
        Assert.True(await page.Page.Locator("#try").IsHiddenAsync());
        await page.Page.EvaluateAsync("location.hash = 'data?type=sets&bucket=b&key=k'");
        await page.ShowsAsync("#copies", "needs the permission read:sets/b");
        await page.ShowsAsync("#keys-result", "needs the permission read:sets/b");

        await cluster[0].KillAsync();
        await page.ShowsAsync(".unknown h1", "The state of the cluster is unknown");
        await page.InspectAsync("unknown");
    }

    [Fact]
    public async Task Inside_an_application_keys_are_found_and_changed_whatever_they_contain()
    {
        const string hostile = "<img src=x onerror=alert(1)> a/b%2F+?#&ü\u202e";
        await using var page = await DashboardPage.StartAsync(new() { ExtraHTTPHeaders = [new("Authorization", "Bearer operator")] });
        await page.OpenAsync(application.Address, "/admin/store");
        await page.ShowsAsync("#findings", "Checked at");
        await page.PressAsync("Check all data");
        await page.ShowsAsync("#data-findings", "1 of 1 nodes checked their data");
        await page.FollowAsync("Data");
        await page.Page.GetByText("Open or create by name").PressAsync("Enter");

        foreach (var (type, input, value) in new[] { ("flags", null, "true"), ("counters", "9007199254740993", "9007199254740993"), ("maps", null, "Ann"), ("sets", hostile, "<img src=x") })
        {
            await page.Page.Locator("[name=type]").SelectOptionAsync(type);
            await page.Page.Locator("[name=bucket]").FillAsync("dashboard");
            await page.Page.Locator("[name=key]").FillAsync(hostile);
            await page.PressAsync("Open");
            await page.ShowsAsync("#copies", $"^{type}.*does not exist");
            if (input is not null) await page.Page.Locator("[name=value]").FillAsync(input);
            await page.PressAsync("Send");
            await page.ShowsAsync("#copies table", value);
            await page.ShowsAsync("#changes", value);
        }

        await page.FollowAsync("Overview");
        await page.FollowAsync("Data");
        await page.Page.Locator("#buckets [href='#data?type=sets&bucket=dashboard']").PressAsync("Enter");
        await page.Page.GetByLabel("Search keys").FillAsync("%2f+?#&Ü");
        await page.ShowsAsync("#key-list", @"1 matching key\..*set\s+\[.<img src=x");
        await page.FollowAsync(hostile.Replace("\u202e", @"\u202e", StringComparison.Ordinal));
        await page.ShowsAsync("#copies", @"ü\\u202e.*ü\\u202e");
        Assert.Equal(0, await page.Page.Locator("main img").CountAsync());
        await page.InspectAsync("console");
    }

    [Fact]
    public async Task A_list_that_grows_keeps_the_focus_on_the_same_link()
    {
        await using var page = await DashboardPage.StartAsync();
        await using var node = new MemoryNode();
        await node.InitializeAsync();
        await page.OpenAsync(node.Address, "/dashboard");

        var focused = await page.Page.EvaluateAsync<string>("""
            async () => {
              const { h, render } = await import(new URL('dom.js', document.querySelector('script[type=module]').src));
              const list = document.body.appendChild(h('div', {}));
              const show = names => render(list, names.map(name => h('a', { 'href': '#', 'data-key': name }, name)));
              show(['b', 'c', 'd']);
              list.children[1].focus();
              show(['a', 'aa', 'c', 'e']);
              return `${document.activeElement.textContent} in ${list.textContent}`;
            }
            """);

        Assert.Equal("c in aaace", focused);
    }

    [Fact]
    public async Task A_late_answer_does_not_bring_back_the_button_from_before_an_action()
    {
        await using var page = await DashboardPage.StartAsync();
        await using var node = new MemoryNode();
        await node.InitializeAsync();
        await ReportAsync(page, node, new("a"), new() { ["GossipCluster-Dev"] = "true" });
        var polls = Channel.CreateUnbounded<IRoute>();
        await page.Page.RouteAsync("**/dev", route => polls.Writer.TryWrite(route));
        await page.Page.RouteAsync("**/dev/a/cut", route => AnswerAsync(route, cut: true));
        await page.OpenAsync(node.Address, "/dashboard");
        await AnswerAsync(await polls.Reader.ReadAsync(Cancel), cut: false);
        var late = await polls.Reader.ReadAsync(Cancel);

        await page.PressAsync("Cut a");
        await page.ShowsAsync("#faults .nodes", "a cut off");
        await AnswerAsync(late, cut: false);
        await polls.Reader.ReadAsync(Cancel);

        await page.ShowsAsync("#faults .nodes", "a cut off");

        static Task AnswerAsync(IRoute route, bool cut) =>
            route.FulfillAsync(new() { Json = new { nodes = new[] { new { name = "a", running = true, cut } } } });
    }

    [Fact]
    public async Task The_buttons_of_two_regions_leave_the_curve_in_view()
    {
        await using var page = await DashboardPage.StartAsync(new() { ViewportSize = new() { Width = 1280, Height = 900 } });
        await using var node = new MemoryNode();
        await node.InitializeAsync();
        string[] names = ["n1", "n2", "n3", "n4", "n5", "n6"];
        var nodes = names.Select((name, index) => new NodeOverview(name, new(name)) { Running = true, Region = index < 3 ? "eu" : "us" });
        var overview = Answer.Serialize(new { State = "served", Statements = Array.Empty<string>(), Node = "n1", Nodes = nodes });
        var regions = new[] { new { name = "eu" }, new { name = "us" } };
        var dev = new { nodes = names.Select(name => new { name, running = true }), regions };
        Dictionary<string, string> headers = new() { ["GossipCluster-Dev"] = "true" };
        await page.Page.RouteAsync("**/cluster/overview*", route => route.FulfillAsync(new() { BodyBytes = overview, Headers = headers }));
        await page.Page.RouteAsync("**/dev", route => route.FulfillAsync(new() { Json = dev }));
        await page.OpenAsync(node.Address, "/dashboard");

        await page.Page.GetByLabel("Kill n6").FocusAsync();

        var curve = (await page.Page.Locator("#curve").BoundingBoxAsync())!;
        var buttons = (await page.Page.Locator("#try").BoundingBoxAsync())!;
        Assert.InRange(curve.Y, 0, buttons.Y - curve.Height);
    }

    /// <summary>The ring is computed by a node. The reports are made up, because 50 processes take minutes to start.</summary>
    [Fact]
    public async Task Fifty_nodes_and_1024_partitions_fit_on_a_phone()
    {
        await using var page = await DashboardPage.StartAsync();
        string[] names = ["a", .. Enumerable.Range(1, 49).Select(number => $"gossip-eu-west-{number}")];
        await using var node = new MemoryNode { Cluster = new MemoryCluster(1024, names[1..]) };
        await node.InitializeAsync();
        var nodes = NodeOverview.Compare([.. names.Select((name, index) => new NodeOverview(name, new(name)
        {
            Now = 3600,
            Reaches = names,
            Lags = [new(names[index * 7 % 11], 3, index, 3000 * index)],
            Traffic = [.. Enumerable.Range(1, 360).Select(step => new TrafficSample(10 * step) { ReadsPerSecond = 1000 + (20 * index) + (step % 9) })],
        }))], [], default);
        var verdict = Verdict.Of(nodes, node.Cluster.State.Ring, [new("sets")]);
        var whole = Answer.Serialize(new { verdict.State, verdict.Statements, Node = "a", RingVersion = "1", Nodes = nodes });
        var latest = nodes.Select(one => one with { Report = one.Report! with { Traffic = [one.Report.Traffic[^1]] } });
        var recent = Answer.Serialize(new { verdict.State, verdict.Statements, Node = "a", RingVersion = "1", Nodes = latest });
        await page.Page.RouteAsync("**/cluster/overview*", async route =>
        {
            // The samples of an hour arrive as on a slow link, later than the page waits for other overviews.
            var isWhole = route.Request.Url.EndsWith("history=3600", StringComparison.Ordinal);
            if (isWhole) await Task.Delay(TimeSpan.FromSeconds(7));
            await route.FulfillAsync(new() { BodyBytes = isWhole ? whole : recent });
        });
        await page.Page.RouteAsync("**/doctor", route => route.FulfillAsync(new() { Body = """{"findings":[]}""" }));
        await page.OpenAsync(node.Address, "/dashboard#traffic");

        foreach (var (link, text) in new[] { ("Traffic", "and 44 more"), ("Ring", "1,024 partitions"), ("Overview", "all 50 nodes") })
        {
            await page.FollowAsync(link);
            await page.ShowsAsync(".page", text);
            await page.InspectAsync($"large-{link}");
        }

        // Like those of an older version, these reports have no figures, and the overview has no health.
        await page.ShowsAsync("#state", "^Served, but at risk");
        await page.PressAsync("Show all 50 nodes");
        await page.ShowsAsync("#node-table", @"gossip-eu-west-49\s+Up(\s+–){6}\s*$");
    }

    [Fact]
    public async Task A_chart_shows_its_values_to_a_mouse_a_finger_and_the_keyboard()
    {
        await using var page = await DashboardPage.StartAsync(new() { HasTouch = true });
        await using var node = new MemoryNode();
        await node.InitializeAsync();
        var samples = Enumerable.Range(1, 30).Select(step => new TrafficSample(10 * step) { ReadsPerSecond = step });
        await ReportAsync(page, node, new("a") { Now = 300, Traffic = [.. samples] });

        // The clock of the report stands still. If that of the page ran, each poll would move the samples under the cursor.
        await page.Page.Clock.SetFixedTimeAsync(DateTime.UtcNow);
        await page.OpenAsync(node.Address, "/dashboard#traffic");
        var chart = page.Page.GetByLabel("Reads per second. Highest value: 30");
        await page.ShowsAsync("#charts section:first-child .plot", @"^0\s+10\s+20\s+30(\s+\d\d:\d\d){5}\s*$");
        var size = (await chart.BoundingBoxAsync())!;

        await chart.HoverAsync(new() { Position = new() { X = size.Width * 0.75f, Y = 20 } });
        await page.ShowsAsync(".tip", @"^\d\d:\d\d:\d\d\s+a (1\d|2\d)\s*$");

        await chart.PressAsync("Home");
        await chart.PressAsync("ArrowRight");
        await page.ShowsAsync(".tip", @"a 2\s*$");
        Assert.EndsWith(", a 2", await chart.GetAttributeAsync("aria-valuetext"), StringComparison.Ordinal);

        await chart.TapAsync(new() { Position = new() { X = 5, Y = 20 } });
        await page.ShowsAsync(".tip", @"a 1\s*$");
        await page.InspectAsync("chart");
    }

    [Fact]
    public async Task The_browser_says_what_its_list_lacks_and_the_banner_what_fails()
    {
        await using var page = await DashboardPage.StartAsync();
        await using var node = new MemoryNode();
        await node.InitializeAsync();
        for (var key = 100; key < 170; key++) await node.PostAsync($"/types/counters/buckets/many/datatypes/key-{key}", $"{key}");
        await ReportAsync(page, node, new("a") { MemoryIsFull = true });

        await page.OpenAsync(node.Address, "/dashboard#data");
        await page.ShowsAsync("#state", @"^Failing\s+a has too little free memory\. Reads are served, but no node can write");
        await page.ShowsAsync("#key-list", @"counters / many.*50 keys in less than 1% of the bucket\. There may be more.*counter\s+149");
        await page.InspectAsync("failing");
        await page.PressAsync("Search further");
        await page.ShowsAsync("#key-list", @"70 keys\..*key-169\s+counter\s+169");

        var incomplete = Answer.Serialize(new SearchPage([], Next: null, 16, 16, Incomplete: true));
        await page.Page.RouteAsync("**/search?*", route => route.FulfillAsync(new() { BodyBytes = incomplete }));
        await page.Page.GetByLabel("Search keys").FillAsync("lost");
        await page.ShowsAsync("#keys-result", @"^0 matching keys\. Keys may be missing");
    }

    [Fact]
    public async Task Keys_are_in_order_however_many_pages_a_busy_node_needs()
    {
        await using var page = await DashboardPage.StartAsync();
        await using var node = new MemoryNode();
        await node.InitializeAsync();
        await page.Page.RouteAsync("**/search?type=sets&bucket=slow&*", route =>
        {
            var after = int.Parse(route.Request.Url.Split("after=")[1].Split('&')[0], CultureInfo.InvariantCulture);
            string[] names = after switch { 0 => ["key-c"], 1 => ["key-a"], 15 => ["key-b"], _ => [] };
            var found = new SearchPage(names, after < 15 ? $"{after + 1}" : null, after + 1, 16, Incomplete: false);
            return route.FulfillAsync(new() { BodyBytes = Answer.Serialize(found) });
        });

        await page.OpenAsync(node.Address, "/dashboard#data?type=sets&bucket=slow");
        await page.ShowsAsync("#keys-result", "^2 keys in 62% of the bucket");
        await page.SearchesUntilAsync("#keys-result", @"^3 keys\.", "#more-keys");

        await page.ShowsAsync("#keys", "key-a.*key-b.*key-c");
    }

    /// <summary>Lets the page see a cluster of one node with this report.</summary>
    private static Task ReportAsync(DashboardPage page, MemoryNode node, NodeReport report, Dictionary<string, string>? headers = null)
    {
        var nodes = NodeOverview.Compare([new(report.Node, report)], [], default);
        var verdict = Verdict.Of(nodes, node.Cluster.State.Ring, [new("sets", NVal: 4)]);
        var overview = Answer.Serialize(new { verdict.State, verdict.Health, verdict.Statements, report.Node, Nodes = nodes });
        return page.Page.RouteAsync("**/cluster/overview*", route => route.FulfillAsync(new() { BodyBytes = overview, Headers = headers }));
    }

    private static async Task BrowseRedisKeysAsync(DashboardPage page, int port)
    {
        using var redis = await RedisClient.ConnectAsync(port);
        await Eventually.EqualAsync("+OK", _ => redis.RunAsync("SET visits 40 EX 10000"), redis.Patience, Cancel);
        await redis.RunAsync("INCRBY visits 2; HSET user name <b>Ann; ZADD top 1.5 bob; RPUSH jobs x y");
        await redis.RunAsync($"SET big {new string('x', 20_000)} EX 10000");

        await page.FollowAsync("Data");
        await page.SearchesUntilAsync("#buckets", "database 0", "#more-buckets");
        await page.FollowAsync("database 0");
        await page.SearchesUntilAsync("#keys-result", @"^5 keys\.", "#more-keys");
        await page.ShowsAsync("#keys", @"big\s+string\s+large value\s+2 h.*jobs\s+list\s+x, y\s+no expiry.*top\s+zset\s+bob: 1\.5"
            + @".*user\s+hash\s+name: <b>Ann.*visits\s+string\s+42\s+2 h");
        await page.InspectAsync("keys");
        await page.FollowAsync("user");
        await page.ShowsAsync("#copies", @"hash\s+No expiry.*name\s+<b>Ann\s+1 field.*(n\d\s+name: <b>Ann.*){3}");
        await redis.RunAsync("EXPIRE user 10000");
        await page.ShowsAsync("#copies", "Expires in 2 h");
        await page.InspectAsync("redis");
    }

    private static async Task CutAndHealAsync(DashboardPage page, int port)
    {
        await page.PressAsync("Start writes");
        await page.PressAsync("Cut n3");

        await page.ShowsAsync(".at-risk h1", @"^n3 is cut off from n1 and n2\. Reads and writes are served\.\s*$");
        await page.ShowsAsync("#curve .legend", @"n\d [\d,]{3,}");

        // Otherwise both sides could count to the same number.
        using var first = new Client.GossipClusterClient($"http://127.0.0.1:{port}");
        await Eventually.TrueAsync(
            async cancel =>
            {
                await first.Counters.IncrementAsync("demo", "visits", 10_000, cancel: cancel);
                return null;
            },
            TimeSpan.FromMinutes(2),
            Cancel);
        await page.ShowsAsync("#matrix", @"n1 lacks\s+0\s+[1-9][\d,]*\s+no link.*n3 lacks(\s+[1-9][\d,]*\s+no link){2}");
        await page.FollowAsync("one counter");
        await page.ShowsAsync("#changes", @"\d+");
        await page.PressAsync("Stop the writes");
        await page.ShowsAsync("#copies", @"The copies differ.*n1\s+(\d+)\s.*n2\s+\1\s.*n3\s+(?!\1\s)\d+");
        await page.InspectAsync("key");
        await page.FollowAsync("Overview");
        await page.ShowsAsync("#findings", "n3 does not reach n1");
        await page.ShowsAsync("#state", "^At risk.*Writes to n3 get 1 of 3 copies. Writes to n1 and n2 get 2 of 3 copies");
        await page.ShowsAsync("#node-table", @"n1\s+Up.*n3\s+Cut off");
        await page.InspectAsync("cut");
        await page.FollowAsync("Ring");
        await page.ShowsAsync("#partitions", "64 at risk");
        await page.ShowsAsync("#shares", "n3 33%, cut off");
        await page.InspectAsync("ring-cut");

        await page.PressAsync("Heal n3");
        await page.ShowsAsync(".healthy h1", AllIsWell);
        await page.ShowsAsync("#partitions", "All healthy");
        await page.FollowAsync("Overview");
        await page.ShowsAsync("#matrix", @"(n\d lacks\s+0\s+0\s*){3}$");
        await page.ShowsAsync("#curve .legend", @"n1 0\s+n2 0\s+n3 0");
        await page.FollowAsync("one counter");
        await page.ShowsAsync("#copies", @"All copies have the same value.*n1\s+(\d+)\s.*n2\s+\1\s.*n3\s+\1\s");
    }

    private static async Task RemoveNodeAsync(DashboardPage page)
    {
        await page.FollowAsync("Ring");
        await page.Page.Locator("#change [name=node]").FillAsync("n4");
        await page.PressAsync("Preview");
        await page.ShowsAsync("#plan", @"\d+ of 192 copies .* would move");
        await page.ShowsAsync("#plan", @"Memory afterwards: .*n4 \d+% of an assumed");
        await page.InspectAsync("ring");
        await page.Page.Locator("#shares button").Last.FocusAsync();
        await page.ShowsAsync("#partitions", @"n4\s*\d+ of 64 partitions");

        await page.Page.Locator("[name=kind]").SelectOptionAsync("leave");
        await page.Page.Locator("#change [name=node]").FillAsync("n3");
        await page.PressAsync("Preview");

        // The cut keeps the data from moving, so that the page has progress to show.
        await page.PressAsync("Cut n2");
        await page.ShowsAsync("h1", "n2 is cut off");
        await page.PressAsync("Remove n3");
        await page.ShowsAsync("#movement", "Copies still to receive");
        await page.PressAsync("Heal n2");
        await page.ShowsAsync("#shares", @"^n1 50%\s+n2 50%\s*$");
        await page.ShowsAsync("#movement", @"No data is waiting to move\.");
        await page.ShowsAsync(".healthy h1", AllIsWell);
    }
}
