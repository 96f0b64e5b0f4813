using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Platforms;

/// <summary>Runs the programs of one archive: directly, under Wine, or under qemu.</summary>
internal sealed class Machine
{
    public const string Linux = "linux-x64";
    public const string Arm = "linux-arm64";
    public const string Windows = "win-x64";

    private readonly string _folder;
    private readonly string _programs;
    private readonly Dictionary<string, string> _environment;

    /// <param name="rid">The runtime identifier.</param>
    /// <param name="folder">The working directory.</param>
    /// <param name="programs">The unpacked archive.</param>
    public Machine(string rid, string folder, string programs)
    {
        Rid = rid;
        _folder = folder;
        _programs = programs;
        _environment = new(StringComparer.Ordinal)
        {
            ["PATH"] = Environment.GetEnvironmentVariable("PATH")!,
            ["HOME"] = folder,
            ["GOSSIPCLUSTER__HTTP_SERVER__TIMEOUT_DEFAULT"] = "60s",

            // Wine reads arguments and file names in this locale. The code pages of Windows remain 437 and 1252.
            ["LC_ALL"] = "C.UTF-8",
            ["WINEPREFIX"] = Path.Combine(folder, "wine"),
            ["WINEDEBUG"] = "-all",
        };

        // The runtime maps its generated code twice, which the emulators do not follow.
        if (rid != Linux) _environment["DOTNET_EnableWriteXorExecute"] = "0";
    }

    public string Rid { get; }

    /// <summary>Starts the services of Wine. If the first command started them, they would keep its output open.</summary>
    public async Task BootAsync()
    {
        if (Rid != Windows) return;
        const string script = """
            mkdir "$WINEPREFIX" && (wineserver -p600 && WINEDLLOVERRIDES=mscoree,mshtml= wine winecfg -v win10) > wine.log 2>&1 ||
                { cat wine.log; exit 1; }
            """;
        await Command.SucceedAsync(Platform.Shell(script), _folder, _environment);
    }

    /// <summary>Ends the processes of this machine's Wine.</summary>
    public async Task ShutDownAsync()
    {
        if (Rid == Windows) await Command.RunAsync(Platform.Shell("wineserver -k; wineserver -w"), _folder, _environment);
    }

    /// <summary>Runs <c>gossip</c>, which must exit with 0. Returns its standard output.</summary>
    public Task<string> GossipAsync(params string[] arguments) => PipeAsync(string.Empty, arguments);

    /// <summary>Does the same with a text as standard input.</summary>
    public async Task<string> PipeAsync(string input, params string[] arguments)
    {
        await using var gossip = Start("gossip", arguments);
        await gossip.TypeAsync(input);
        return await gossip.SucceedAsync();
    }

    /// <param name="program">Its name in the archive, without an extension.</param>
    /// <param name="arguments">Relative paths in them mean the same files on all machines of a test.</param>
    public RunningProgram Start(string program, params string[] arguments)
    {
        var path = Path.Combine(_programs, program);
        var start = Rid switch
        {
            Windows => new ProcessStartInfo("wine", [$"{path}.exe", .. arguments]),
            Arm => new ProcessStartInfo("qemu-aarch64", ["-cpu", "neoverse-n1", "-L", Prepared.PathOf("arm64"), path, .. arguments]),
            _ => new ProcessStartInfo(path, arguments),
        };
        start.WorkingDirectory = _folder;
        start.Environment.Clear();
        foreach (var (name, value) in _environment) start.Environment[name] = value;
        return new RunningProgram(start);
    }
}
