using System.Diagnostics;
using System.Text.Json;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Packages;

/// <summary>Installs <c>gossip</c> with the commands of the docs, and uses it without the source.</summary>
public sealed class ToolTests : IDisposable
{
    private const string Installed = "/opt/gossip/gossip";
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly string _folder = Directory.CreateTempSubdirectory("gossip tool ").FullName;
    private readonly PortRange _ports = PortRange.Take();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static string Unit => File.ReadAllText(Repository.PathOf("docker", "systemd", "gossip-cluster.service"));

    private string Gossip => Path.Combine(_folder, "tool", "gossip");

    private string Node => $"http://127.0.0.1:{_ports.First}";

    [Fact]
    public async Task The_tool_from_a_clone_runs_a_cluster_and_the_node_of_the_unit_after_the_clone_is_deleted()
    {
        LongTests.Require();
        Platform.RequireUnix("signals");
        await InstallAsync();
        Assert.Equal(VersionTests.OfPackages, (await Command.SucceedAsync([Gossip, "--version"], _folder)).Trim());

        using var turn = ClusterTurn.ForProcesses(3);
        await RunClusterAsync();
        var logs = Directory.GetFiles(Path.Combine(_folder, "dev"), "n*.log", SearchOption.AllDirectories);
        Assert.Equal(3, logs.Length);
        foreach (var log in logs) NodeFailures.AssertNoneIn(await File.ReadAllTextAsync(log, Cancel));
        await RunUnitAsync();
    }

    [Fact]
    public async Task The_unit_is_valid_for_systemd()
    {
        // The check fails for a program that does not exist.
        var file = Path.Combine(_folder, "gossip-cluster.service");
        await File.WriteAllTextAsync(file, Unit.Replace(Installed, Platform.Require("true"), StringComparison.Ordinal), Cancel);

        var output = await Command.SucceedAsync(["systemd-analyze", "verify", file]);

        // Unknown settings are only warnings.
        Assert.DoesNotContain("gossip-cluster.service", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_timer_for_backups_is_valid_for_systemd()
    {
        string[] units = ["gossip-backup.service", "gossip-backup.timer"];
        foreach (var unit in units)
        {
            var text = await File.ReadAllTextAsync(Repository.PathOf("docker", "systemd", unit), Cancel);
            var runnable = text.Replace(Installed, Platform.Require("true"), StringComparison.Ordinal);
            await File.WriteAllTextAsync(Path.Combine(_folder, unit), runnable, Cancel);
        }

        var output = await Command.SucceedAsync(["systemd-analyze", "verify", .. units.Select(unit => Path.Combine(_folder, unit))]);

        Assert.DoesNotContain("gossip-backup", output, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _ports.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task InstallAsync()
    {
        var (origin, clone) = (Path.Combine(_folder, "origin"), Path.Combine(_folder, "clone"));
        var atTop = Directory.GetFiles(Repository.Folder).Select(file => Path.GetFileName(file)).Where(name => name != ".git");
        foreach (var file in Repository.SourcesIn("src", "hocon").Concat(atTop))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(origin, file))!);
            File.Copy(Repository.PathOf(file), Path.Combine(origin, file));
        }

        await Command.SucceedAsync(["git", "init"], origin);
        await Command.SucceedAsync(["git", "add", "."], origin);
        string[] author = ["-c", "user.name=test", "-c", "user.email=test@example.com"];
        await Command.SucceedAsync(["git", .. author, "commit", "--no-gpg-sign", "--no-verify", "-m", "Source"], origin);
        await Command.SucceedAsync(["git", "clone", new Uri(origin).AbsoluteUri, clone]);

        await Command.SucceedAsync(["dotnet", "pack", "src/GossipCluster.Cli", "-o", "artifacts", "--disable-build-servers"], clone);
        string[] install = ["dotnet", "tool", "install", "GossipCluster.Cli", "--source", "artifacts"];
        await Command.SucceedAsync([.. install, "--tool-path", "../tool"], clone);
        Directory.Delete(clone, recursive: true);
        Directory.Delete(origin, recursive: true);
    }

    private Task RunClusterAsync() => RunAsync(
        [
            "dev", "--data=dev", "--output=json", "--ready-timeout=4m",
            $"--port={_ports.First}", $"--remote-port={_ports.First + 3}", "--dashboard-port=0",
        ],
        async dev =>
        {
            while (JsonElement.Parse((await dev.StandardOutput.ReadLineAsync(Cancel))!).GetProperty("event").GetString() != "ready")
                continue;
            await Command.SucceedAsync([Gossip, "inc", "counters", "pages", "home", "--by", "41", "--node", Node], _folder);
            var third = $"127.0.0.1:{_ports.First + 2}";
            Assert.Equal("41", (await Command.SucceedAsync([Gossip, "get", "counters", "pages", "home", "--node", third], _folder)).Trim());
        });

    private async Task RunUnitAsync()
    {
        var settings = $$"""gossip-cluster { name = n1, http = "{{Node}}", remote = "127.0.0.1:{{_ports.First + 3}}" }""";
        await File.WriteAllTextAsync(Path.Combine(_folder, "node.conf"), settings, Cancel);
        var line = Unit.ReplaceLineEndings("\n").Split($"ExecStart={Installed} ")[1].Split('\n')[0];

        var log = Task.FromResult(string.Empty);
        await RunAsync([.. line.Split(' ').Select(word => Path.GetFileName(word))], async node =>
        {
            log = node.StandardOutput.ReadToEndAsync(Cancel);
            string[] status = [Gossip, "cluster", "status", "--node", Node];
            await Eventually.EqualAsync(0, async _ => (await Command.RunAsync(status, _folder)).Code, Patience, Cancel);
        });
        NodeFailures.AssertNoneIn(await log);
    }

    /// <summary>Runs the tool while <paramref name="use"/> works. Then it must stop cleanly.</summary>
    private async Task RunAsync(string[] arguments, Func<Process, Task> use)
    {
        var start = new ProcessStartInfo(Gossip, arguments)
        {
            WorkingDirectory = _folder, RedirectStandardOutput = true, UseShellExecute = false,
        };
        start.Environment.Remove("GOSSIP_NODE_BINARY");

        using var process = Platform.Start(start);
        try
        {
            await use(process).WaitAsync(Patience, Cancel);
        }
        finally
        {
            Platform.End(process);
            await process.WaitForExitAsync(Cancel);
        }

        Assert.Equal(0, process.ExitCode);
    }
}
