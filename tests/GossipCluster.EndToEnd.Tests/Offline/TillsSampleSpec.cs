using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Offline;

/// <summary>Starts docs/samples/Tills with its one command, and follows its README.</summary>
public sealed class TillsSampleSpec : ClusterTest
{
    private const int FirstPortInReadme = 5001;
    private const string FolderInReadme = "docs/samples/Tills";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-sample-");
    private readonly PortRange _ports = PortRange.Take();
    private readonly HttpClient _http = new();
    private readonly List<Process> _processes = [];

    [Fact]
    public async Task The_commands_print_what_the_README_says_and_a_killed_till_loses_no_sale()
    {
        TakesLong();
        using var turn = ClusterTurn.ForProcesses(3);
        var readme = await File.ReadAllLinesAsync(Path.Combine(AppContext.BaseDirectory, "Offline", "Tills.md"), Cancel);
        var sample = StartSample();
        using var headquarters = await FindAsync("headquarters", sample);
        using var secondTill = await FindAsync("till-2", sample);

        foreach (var line in readme.TakeWhile(line => line != "## Kill a till")) await RunAsync(line, headquarters);

        await FollowAsync("curl -X POST http://127.0.0.1:5003/cut");
        await FollowAsync("curl -X POST http://127.0.0.1:5003/sales/cake");
        secondTill.Kill();
        await secondTill.WaitForExitAsync(Cancel);
        StartSample("--only", "till-2");
        await FollowAsync("""curl http://127.0.0.1:5002/totals # {"sales":7,"cents":2600}""");

        await FollowAsync("curl http://127.0.0.1:5001/ # <!doctype html>...");
        await FollowAsync("curl http://127.0.0.1:5002/ # <!doctype html>...");
        await Eventually.EqualAsync(HttpStatusCode.OK, _ => SyncAsync("key-of-south", "catalogue"), Patience, Cancel);
        Assert.Equal(HttpStatusCode.Forbidden, await SyncAsync("key-of-south", "north"));
        Assert.Equal(HttpStatusCode.Unauthorized, await SyncAsync("unknown", "catalogue"));
    }

    protected override async ValueTask CleanUpAsync()
    {
        List<string> logs = [];
        foreach (var process in _processes)
        {
            process.Kill(entireProcessTree: true);

            // The output ends when the children have ended too.
            foreach (var output in (StreamReader[])[process.StandardOutput, process.StandardError])
            {
                var text = await output.ReadToEndAsync(CancellationToken.None).WaitAsync(Patience, CancellationToken.None);
                TestContext.Current.TestOutputHelper?.WriteLine(text);
                logs.Add(text);
            }

            process.Dispose();
        }

        _http.Dispose();
        _ports.Dispose();
        _folder.Delete(recursive: true);
        logs.ForEach(NodeFailures.AssertNoneIn);
    }

    private static async Task<Process> FindAsync(string name, Process sample)
    {
        while (await sample.StandardOutput.ReadLineAsync(Cancel).AsTask().WaitAsync(Patience, Cancel) is { } line)
        {
            if (line.Split(' ') is not [var started, _, "pid", var id] || started != name) continue;
            return Process.GetProcessById(int.Parse(id, CultureInfo.InvariantCulture));
        }

        throw new InvalidOperationException($"The sample has ended without starting {name}.");
    }

    private Process StartSample(params string[] more) => Start([BuiltProgram.PathOf("Tills"), $"--port={_ports.First}", .. more]);

    private Process Start(string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            UseShellExecute = false,
            WorkingDirectory = _folder.FullName,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        _processes.Add(Platform.Start(start));
        return _processes[^1];
    }

    /// <summary>Runs a line of the README, if it is a command.</summary>
    private async Task RunAsync(string line, Process headquarters)
    {
        switch (line.Replace(FolderInReadme, ".", StringComparison.Ordinal).Split(' '))
        {
            case ["curl", ..]:
                await FollowAsync(line);
                break;
            case ["gossip", .. var arguments, "127.0.0.1:5005"]:
                var gossip = Start([GossipCli.Binary, .. arguments, $"127.0.0.1:{_ports.First + 4}"]);
                await gossip.WaitForExitAsync(Cancel).WaitAsync(Patience, Cancel);
                Assert.Equal(0, gossip.ExitCode);
                break;
            case ["kill", "-9", "PID_OF_HEADQUARTERS"]:
                headquarters.Kill();
                await headquarters.WaitForExitAsync(Cancel);
                break;
            case ["rm", "-r", var path]:
                Directory.Delete(Path.Combine(_folder.FullName, path), recursive: true);
                break;
            case ["dotnet", "run", "-c", "Release", "--no-build", "--project", _, "--", .. var arguments]:
                StartSample(arguments);
                break;
        }
    }

    /// <summary>Sends a write, or repeats a read until it prints the comment of its line, in which "..." stands for the rest.</summary>
    private async Task FollowAsync(string line)
    {
        var parts = line.Split(" # ", StringSplitOptions.TrimEntries);
        var words = parts[0].Split(' ');
        var url = new UriBuilder(words[^1].Trim('\''));
        url.Port += _ports.First - FirstPortInReadme;
        if (words is [_, "-X", var method, _])
        {
            // A till writes only to its file. The writes to headquarters set values, and are safe to repeat on a busy machine.
            await (url.Port == _ports.First ? Retry.RunAsync(() => WriteAsync(method, url.Uri), Cancel) : WriteAsync(method, url.Uri));
            return;
        }

        await Eventually.TrueAsync(
            async cancel =>
            {
                var printed = await _http.GetStringAsync(url.Uri, cancel);
                return printed.StartsWith(parts[1].TrimEnd('.'), StringComparison.Ordinal) ? null : $"{line} printed {printed}";
            },
            Patience,
            Cancel);
    }

    private async Task WriteAsync(string method, Uri url)
    {
        using var request = new HttpRequestMessage(HttpMethod.Parse(method), url);
        using var response = await _http.SendAsync(request, Cancel);
        if (!response.IsSuccessStatusCode) throw new HttpRequestException($"{method} {url}: {response.StatusCode}");
    }

    private async Task<HttpStatusCode> SyncAsync(string key, string bucket)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{_ports.First}/sync?bucket={bucket}");
        request.Headers.Authorization = new("Bearer", key);
        request.Content = JsonContent.Create(new { version = 1, device = "till-3" });
        using var response = await _http.SendAsync(request, Cancel);
        return response.StatusCode;
    }
}
