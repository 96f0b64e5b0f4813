using System.Diagnostics;
using Xunit;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>A real redis-server without persistence. The test is skipped if it is not installed.</summary>
public sealed class RedisServer : IDisposable
{
    private readonly PortRange _ports = PortRange.Take();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-redis-");
    private Process? _process;

    /// <summary>The port on 127.0.0.1.</summary>
    public int Port => _ports.First;

    /// <summary>A second port, for TLS or the bus of a cluster. In options, it is written as <c>PORT2</c>.</summary>
    public int SecondPort => _ports.First + 1;

    /// <summary>The address of the server.</summary>
    public string Url => $"redis://127.0.0.1:{Port}";

    /// <summary>An open connection.</summary>
    public RedisClient Client { get; private set; } = null!;

    /// <summary>Starts a server, and waits until it accepts connections.</summary>
    public static async Task<RedisServer> StartAsync(params string[] options)
    {
        var program = Platform.Require("redis-server");
        var server = new RedisServer();
        try
        {
            string[] standard = ["--bind", "127.0.0.1", "--port", $"{server.Port}", "--save", "", "--logfile", "log"];
            var given = options.Select(option => option == "PORT2" ? $"{server.SecondPort}" : option);
            server._process = Platform.Start(program, [.. standard, "--dir", server._folder.FullName, .. given]);
            await Eventually.TrueAsync(_ => server.TryConnectAsync(), TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
            return server;
        }
        catch
        {
            server.Dispose();
            throw;
        }
    }

    /// <summary>Runs commands that must succeed: see <see cref="RedisClient.RunAsync"/>.</summary>
    public async Task FillAsync(params IEnumerable<string> commands)
    {
        foreach (var command in commands)
            Assert.DoesNotContain((await Client.RunAsync(command)).Split("; "), reply => reply.StartsWith('-'));
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Client?.Dispose();
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _folder.Delete(recursive: true);
        _ports.Dispose();
    }

    private async Task<string?> TryConnectAsync()
    {
        try
        {
            Client = await RedisClient.ConnectAsync(Port);
            return null;
        }
        catch (IOException refused)
        {
            return refused.Message;
        }
    }
}
