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

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-sample-");
    private readonly PortRange _ports = PortRange.Take();
    private readonly HttpClient _http = new();
    private readonly List<Process> _processes = [];

    [Fact]
    public async Task The_commands_print_what_the_README_says_and_a_killed_till_loses_no_sale()
    {
        TakesLong();
        var readme = await File.ReadAllLinesAsync(Path.Combine(AppContext.BaseDirectory, "Offline", "Tills.md"), Cancel);
        using var secondTill = await FindAsync("till-2", StartSample());

        foreach (var line in readme.Where(line => line.StartsWith("curl ", StringComparison.Ordinal))) await FollowAsync(line);

        await FollowAsync("curl -X POST http://127.0.0.1:5003/cut");
        await FollowAsync("curl -X POST http://127.0.0.1:5003/sales/cake");
        secondTill.Kill();
        await secondTill.WaitForExitAsync(Cancel);
        StartSample("--only", "till-2");
        await FollowAsync("""curl http://127.0.0.1:5002/totals # {"sales":4,"cents":1500}""");

        await FollowAsync("curl http://127.0.0.1:5001/ # <!doctype html>...");
        await FollowAsync("curl http://127.0.0.1:5002/ # <!doctype html>...");
        Assert.Equal(HttpStatusCode.OK, await SyncAsync("key-of-south", "catalogue"));
        Assert.Equal(HttpStatusCode.Forbidden, await SyncAsync("key-of-south", "north"));
        Assert.Equal(HttpStatusCode.Unauthorized, await SyncAsync("unknown", "catalogue"));
    }

    protected override async ValueTask CleanUpAsync()
    {
        foreach (var process in _processes)
        {
            process.Kill(entireProcessTree: true);

            // The output ends when the children have ended too.
            var output = await process.StandardOutput.ReadToEndAsync(CancellationToken.None);
            TestContext.Current.TestOutputHelper?.WriteLine(output);
            process.Dispose();
        }

        _http.Dispose();
        _ports.Dispose();
        _folder.Delete(recursive: true);
    }

    private static async Task<Process> FindAsync(string name, Process sample)
    {
        while (await sample.StandardOutput.ReadLineAsync(Cancel) is { } line)
        {
            if (line.Split(' ') is not [var started, _, "pid", var id] || started != name) continue;
            return Process.GetProcessById(int.Parse(id, CultureInfo.InvariantCulture));
        }

        throw new InvalidOperationException($"The sample has ended without starting {name}.");
    }

    private Process StartSample(params string[] more)
    {
        string[] arguments = [BuiltProgram.PathOf("Tills"), $"--port={_ports.First}", .. more];
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            UseShellExecute = false,
            WorkingDirectory = _folder.FullName,
            RedirectStandardOutput = true,
        };
        _processes.Add(Platform.Start(start));
        return _processes[^1];
    }

    /// <summary>Sends a write once. Repeats a read until it prints the comment of its line, in which "..." stands for the rest.</summary>
    private async Task FollowAsync(string line)
    {
        var parts = line.Split(" # ", StringSplitOptions.TrimEntries);
        var words = parts[0].Split(' ');
        var url = new UriBuilder(words[^1].Trim('\''));
        url.Port += _ports.First - FirstPortInReadme;
        if (words is [_, "-X", var method, _])
        {
            using var request = new HttpRequestMessage(HttpMethod.Parse(method), url.Uri);
            using var response = await _http.SendAsync(request, Cancel);
            Assert.True(response.IsSuccessStatusCode, $"{line}: {response.StatusCode}");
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

    private async Task<HttpStatusCode> SyncAsync(string key, string bucket)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{_ports.First}/sync?bucket={bucket}");
        request.Headers.Authorization = new("Bearer", key);
        request.Content = JsonContent.Create(new { version = 1, device = "till-3" });
        using var response = await _http.SendAsync(request, Cancel);
        return response.StatusCode;
    }
}
