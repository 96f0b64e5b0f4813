using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Palettes;

/// <summary>The shell on a real terminal: tmux shows the screen and presses the keys.</summary>
[Collection(OperatedClusterTests.Name)]
public sealed class ShellTests(OperatedCluster cluster) : IAsyncDisposable
{
    // The lines above these were on the screen before the key was pressed.
    private const int LinesSeen = 4;
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly string _state = Directory.CreateTempSubdirectory("gossip-shell").FullName;
    private string _socket = string.Empty;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await TmuxAsync("kill-server");
        Directory.Delete(_state, recursive: true);
    }

    [Fact]
    public async Task Tab_completes_words_and_Ctrl_C_ends_only_the_command_and_the_history_is_kept()
    {
        Platform.Require("tmux");
        await OpenAsync();

        await TypeAsync("clu");
        await PressAsync("Tab", $"{cluster.First}> cluster");
        await TypeAsync("lead");
        await PressAsync("Tab", "> cluster leader");
        await PressAsync("Enter", "akka.tcp://");

        await TypeAsync("cluster tail");
        await PressAsync("Enter", "leader-changed");
        await InterruptAsync();
        await TypeAsync("cluster down n");
        await PressAsync("Tab", "│>n1 │");
        await PressAsync("Escape", "cluster down n");
        await InterruptAsync();
        await TypeAsync("exit");
        await PressAsync("Enter", "ended with 0");

        // A new shell in a new process still has the history.
        await OpenAsync();
        await Eventually.TrueAsync(
            async _ =>
            {
                await TmuxAsync("send-keys", "Up");
                return await TmuxAsync("capture-pane", "-p") is var screen && screen.Contains($"{cluster.First}> cluster leader", StringComparison.Ordinal) ? null : screen;
            },
            Patience,
            Cancel);
    }

    private async Task OpenAsync()
    {
        await TmuxAsync("kill-server");

        // Each shell has its own tmux server, because the last one may still be ending.
        _socket = $"gossip-{Guid.NewGuid():n}";
        var script = $"dotnet {StandIns.Gossip} {cluster.First}; echo ended with $?; read wait";
        await TmuxAsync("-f", Platform.NullDevice, "new-session", "-d", "-x", "160", "-y", "40", "-e", $"XDG_STATE_HOME={_state}", script);
        await SeeAsync($"{cluster.First}>");
    }

    /// <summary>Types a text and waits until the shell has read it. Otherwise the shell takes the next key for a part of a paste.</summary>
    private Task TypeAsync(string text) => PressAsync(text, text);

    private async Task PressAsync(string key, string seen)
    {
        await TmuxAsync("send-keys", key);
        await SeeAsync(seen);
    }

    /// <summary>Presses Ctrl-C and waits for an empty prompt.</summary>
    private async Task InterruptAsync()
    {
        await TmuxAsync("send-keys", "C-c");
        await Eventually.TrueAsync(async _ => await TmuxAsync("capture-pane", "-p") is var screen && screen.TrimEnd().EndsWith($"{cluster.First}>", StringComparison.Ordinal) ? null : screen, Patience, Cancel);
    }

    private Task SeeAsync(string text) => Eventually.TrueAsync(
        async _ => await TmuxAsync("capture-pane", "-p") is var screen && screen.TrimEnd().Split('\n').TakeLast(LinesSeen).Any(line => line.Contains(text, StringComparison.Ordinal)) ? null : screen, Patience, Cancel);

    private async Task<string> TmuxAsync(params string[] args)
    {
        if (_socket.Length == 0) return string.Empty;
        var start = new ProcessStartInfo("tmux") { RedirectStandardOutput = true, RedirectStandardError = true, UseShellExecute = false };
        foreach (var arg in (string[])["-L", _socket, .. args]) start.ArgumentList.Add(arg);
        using var tmux = Platform.Start(start);
        var output = await tmux.StandardOutput.ReadToEndAsync(Cancel);
        await tmux.WaitForExitAsync(Cancel);
        return output;
    }
}
