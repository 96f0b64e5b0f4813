using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Till;

namespace GossipCluster.EndToEnd.Tests.Offline;

/// <summary>A process of GossipCluster.Till, which takes one command at a time. Its sales are noted in the ledger of its shop.</summary>
internal sealed class TillProcess(string file, Ledger ledger, Uplink uplink) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private Process? _process;
    private Task<string> _errors = Task.FromResult("");

    public Ledger Ledger => ledger;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Name => Path.GetFileNameWithoutExtension(file);

    private Process Running => _process ?? throw new InvalidOperationException($"{Name} does not run.");

    public async Task StartAsync()
    {
        string[] arguments = [BuiltProgram.PathOf("Till"), file, ledger.Shop, $"{uplink.Url}", $"{uplink.Proxy}", uplink.Certificate];
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // A till does too little to gain from compiling its methods again, or from loading the certificates of the system.
        start.Environment["DOTNET_TC_CallCountThreshold"] = "0xffff";
        start.Environment["SSL_CERT_FILE"] = Platform.NullDevice;
        start.Environment["SSL_CERT_DIR"] = Platform.NullDevice;

        // A killed process would leave the pipes of its diagnostics behind.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        _process = Platform.Start(start);
        _errors = _process.StandardError.ReadToEndAsync(Cancel);
        Assert.Equal("", await AskAsync("failed"));
    }

    public async Task SellAsync()
    {
        var sale = await BeginSaleAsync();
        Assert.Equal("sold", await AnswerAsync());
        ledger.Confirm(sale);
    }

    /// <summary>Sends SIGKILL while the till stores a sale, or just before or after that.</summary>
    public async Task KillDuringSaleAsync(TimeSpan after)
    {
        var sale = await BeginSaleAsync();
        await Task.Delay(after, Cancel);
        Running.Kill();
        if (await Running.StandardOutput.ReadLineAsync(Cancel) == "sold") ledger.Confirm(sale);
        Assert.Equal("", await _errors);
        Dispose();
    }

    public Task WaitSyncedAsync() => WaitAnswerAsync("status", "synced");

    public Task WaitAnswerAsync(string command, string expected) =>
        Eventually.EqualAsync((Name, expected), async _ => (Name, await AskAsync(command)), Patience, Cancel);

    public async Task<string> AskAsync(string command)
    {
        await Running.StandardInput.WriteLineAsync(command.AsMemory(), Cancel);
        return await AnswerAsync();
    }

    public void Dispose()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
    }

    private async Task<string> BeginSaleAsync()
    {
        var (sale, cents) = ledger.Begin(Name);
        await Running.StandardInput.WriteLineAsync($"sell {sale} {cents}".AsMemory(), Cancel);
        return sale;
    }

    private async Task<string> AnswerAsync() =>
        await Running.StandardOutput.ReadLineAsync(Cancel).AsTask().WaitAsync(Patience, Cancel)
        ?? throw new InvalidOperationException($"{Name} has ended: {await _errors}");
}
