using System.Text;
using System.Text.Json;
using GossipCluster.Packaging.Tests.Docs;

namespace GossipCluster.Packaging.Tests.Platforms;

/// <summary>The archive for Windows, under Wine.</summary>
public sealed class WindowsTests : PlatformTest
{
    private const string Data = "dev data";

    [Fact]
    public async Task A_dev_cluster_survives_a_kill_and_stops_in_order_and_Linux_restores_its_backup()
    {
        var windows = await InstallAsync(Machine.Windows);
        string[] ports = ["--port", $"{HttpPort}", "--remote-port", $"{RemotePort}", "--dashboard-port", $"{DashboardPort}"];
        await using var dev = windows.Start("gossip", ["dev", "--data", Data, "--ready-timeout", "10m", .. ports]);
        await dev.RunUntilAsync(() => Task.FromResult(dev.Output.Contains("All nodes are ready.", StringComparison.Ordinal)));
        Assert.Contains("""{"type":"set","value":["milk"],""", await RunReadmeAsync(), StringComparison.Ordinal);

        await KillAsync("n3");
        await windows.GossipAsync(Address, "add", "sets", "carts", "bob", Text);
        Assert.Equal("n3: ready\n", await windows.GossipAsync("dev", "start", "--data", Data));
        Assert.Equal($"{Text}\n", await windows.GossipAsync($"127.0.0.1:{HttpPort + 2}", "get", "sets", "carts", "bob"));

        await windows.GossipAsync(Address, "backup", "create", @".\backups\shop");
        await windows.GossipAsync(Address, "export", "sets", "--file", @".\windows.jsonl");

        Assert.DoesNotContain("killed", await dev.InterruptAsync(), StringComparison.Ordinal);
        Assert.All(["n1", "n2", "n3"], node => Assert.Contains("The node is stopping", LogOf(node), StringComparison.Ordinal));
        await AssertLinuxRestoresAsync("backups/shop", "windows.jsonl");
    }

    [Fact]
    public async Task Text_passes_through_pipes_whatever_the_code_page_is()
    {
        var windows = await InstallAsync(Machine.Windows);
        await using var node = StartNode(await InstallAsync(Machine.Linux));
        await node.RunUntilAsync(IsReadyAsync);

        await windows.PipeAsync($"set registers names 1 {Text}\r\n", Address);
        var plain = await windows.GossipAsync(Address, "get", "registers", "names", "1");
        var read = await windows.GossipAsync(Address, "get", "registers", "names", "1", "--output", "json");
        var exported = await windows.GossipAsync(Address, "export", "registers");

        Assert.Equal($"{Text}\n", plain);
        Assert.All([read, exported], json =>
        {
            Assert.Equal(Text, JsonElement.Parse(json).GetProperty("value").GetString());
            Assert.True(Ascii.IsValid(json), "PowerShell would change this output.");
            Assert.EndsWith("}\n", json, StringComparison.Ordinal);
        });
    }

    private Task<string> RunReadmeAsync()
    {
        var requests = Page.Of("README.md").BlocksIn("bash")[0]
            .Replace(":8091/", $":{HttpPort}/", StringComparison.Ordinal)
            .Replace(":8092/", $":{HttpPort + 1}/", StringComparison.Ordinal);
        return Command.SucceedAsync(["bash", "-ec", $"export no_proxy='*'\n{requests}"]);
    }

    private async Task KillAsync(string node)
    {
        using var http = new HttpClient();
        using var answer = await http.PostAsync($"http://127.0.0.1:{DashboardPort}/dev/{node}/kill", content: null, Cancel);
        answer.EnsureSuccessStatusCode();
    }

    private string LogOf(string node) => File.ReadAllText(Path.Combine(Folder, Data, "logs", $"{node}.log"));

    private async Task AssertLinuxRestoresAsync(string backup, string export)
    {
        var linux = await InstallAsync(Machine.Linux);
        await using var node = StartNode(linux);
        await node.RunUntilAsync(IsReadyAsync);

        await linux.GossipAsync(Address, "backup", "restore", backup);

        var restored = await linux.GossipAsync(Address, "export", "sets", "carts");
        var original = await File.ReadAllTextAsync(Path.Combine(Folder, export), Cancel);
        Assert.Contains(Text, restored, StringComparison.Ordinal);
        Assert.Equal(original.Split('\n').Order(StringComparer.Ordinal), restored.Split('\n').Order(StringComparer.Ordinal));
    }
}
