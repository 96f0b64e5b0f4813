// One command does each thing: dotnet tool restore && dotnet cake --target=NAME. To list the targets: dotnet cake --description
using System.Formats.Tar;
using System.IO.Compression;

var target = Argument("target", "Test");
var configuration = Argument("configuration", "Release");
var seeds = Argument("seeds", 200_000);
var firstSeed = Argument("first-seed", 0);
var seconds = Argument("seconds", 30);
var filter = Argument("filter", "*");
var seed = Argument("seed", new System.Random().Next(1, 1_000_000));

var version = Argument("package-version", XmlPeek("Directory.Build.props", "/Project/PropertyGroup/Version"));

// Archives builds for all platforms by default, and Publish for that of this machine.
var system = IsRunningOnWindows() ? "win" : IsRunningOnMacOs() ? "osx" : "linux";
var ownRid = $"{system}-{System.Runtime.InteropServices.RuntimeInformation.OSArchitecture}".ToLowerInvariant();
var isForAll = target.Equals("Archives", StringComparison.OrdinalIgnoreCase);
var rids = Argument("rid", isForAll ? "linux-x64,linux-arm64,win-x64,osx-arm64" : ownRid).Split(',');
var compilesAhead = Argument("compile-ahead", true);

// ContinuousIntegrationBuild keeps the paths of this machine out of the symbols.
var common = $"-c Release -p:Version={version} -p:ContinuousIntegrationBuild=true";
var packages = MakeAbsolute(Directory("artifacts/packages")).FullPath;
var work = MakeAbsolute(Directory("artifacts/work")).FullPath;

// A restore for one platform would replace that of the normal build, so these builds have their own folder.
var forPlatform = $"{common} --artifacts-path \"{work}/build\"";

void Run(string command, string arguments, IDictionary<string, string> environment = null)
{
    var code = StartProcess(command, new ProcessSettings { Arguments = arguments, EnvironmentVariables = environment });
    if (code != 0) throw new CakeException($"{command} {arguments} ended with {code}.");
}

// The commits of earlier releases.
var releases = System.IO.File.ReadLines(".ci/releases").Select(line => line.Split(' ')).ToDictionary(row => row[0], row => row[1]);

// Accepts a release, as 0.3 or 0.3.0, or any name that git has for a commit.
string CommitOf(string name)
{
    foreach (var (release, commit) in releases)
    {
        if (name == release || name == $"{release}.0") return commit;
    }

    if (!System.Version.TryParse(name, out _)) return name;
    throw new CakeException($"{name} is not an earlier release. Use {string.Join(", ", releases.Keys)} or a commit.");
}

// The callback gets a temporary folder with the files of the release or commit.
void WithSourceOf(string name, Action<string> use)
{
    var commit = CommitOf(name);
    var source = System.IO.Directory.CreateTempSubdirectory("gossip-base-").FullName;
    try
    {
        Run("git", $"archive --output=\"{source}/base.tar\" {commit}");
        Run("tar", $"-xf \"{source}/base.tar\" -C \"{source}\"");
        use(source);
    }
    finally
    {
        System.IO.Directory.Delete(source, recursive: true);
    }
}

// Sets the modes itself, because files on Windows have none. The owner is not stored.
void WriteTar(string folder, string archive)
{
    var readable = (UnixFileMode)Convert.ToInt32("644", 8);
    var executable = (UnixFileMode)Convert.ToInt32("755", 8);
    using var gzip = new GZipStream(System.IO.File.Create(archive), CompressionLevel.Optimal);
    using var tar = new TarWriter(gzip);
    foreach (var file in System.IO.Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal))
    {
        var name = System.IO.Path.GetRelativePath($"{folder}/..", file).Replace('\\', '/');
        var isProgram = System.IO.Path.GetFileName(file) is "gossip" or "GossipCluster.Node" or "createdump";
        using var content = System.IO.File.OpenRead(file);
        tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = content, Mode = isProgram ? executable : readable });
    }
}

void BuildArchive(string rid)
{
    var name = $"gossip-cluster-{version}-{rid}";
    var folder = $"{work}/{name}";
    var options = $"{forPlatform} -r {rid} --self-contained -p:PublishReadyToRun={compilesAhead} -p:PublishDocumentationFiles=false";
    CleanDirectory(folder);

    // As in the image, both programs are in one folder. They share the runtime.
    Run("dotnet", $"publish src/GossipCluster.Cli {options} -p:PackAsTool=false -o \"{folder}\"");
    Run("dotnet", $"publish src/GossipCluster.Node {options} -o \"{folder}\"");
    CopyFileToDirectory("LICENSE", folder);

    DeleteFiles($"artifacts/{name}.*");
    if (rid.StartsWith("win")) ZipFile.CreateFromDirectory(folder, $"artifacts/{name}.zip", CompressionLevel.Optimal, true);
    else WriteTar(folder, $"artifacts/{name}.tar.gz");
}

Task("Build")
    .Description("Builds everything with analyzers, warnings as errors.")
    .Does(() => Run("dotnet", $"build GossipCluster.sln -c {configuration} -p:Analyze=true"));

Task("Test")
    .Description("The README's test command.")
    .Does(() => Run("dotnet", "test"));

Task("Simulate")
    .Description("The long simulation: --seeds=N (default 200,000), --first-seed=N.")
    .Does(() => Run(
        "dotnet",
        "run -c Release --project tests/GossipCluster.Simulation.Tests -- -showLiveOutput -method *.Seeds_keep_every_invariant",
        new Dictionary<string, string> { ["GOSSIPCLUSTER_FIRST_SEED"] = $"{firstSeed}", ["GOSSIPCLUSTER_SEEDS"] = $"{seeds}" }));

Task("EndToEnd")
    .Description("Real processes under load and kills: --seconds=N of load (default 30).")
    .Does(() => Run(
        "dotnet",
        "run -c Release --project tests/GossipCluster.EndToEnd.Tests -- -class *.KillTests -class *.PauseTests",
        new Dictionary<string, string> { ["GOSSIPCLUSTER_LONG"] = "1", ["GOSSIPCLUSTER_LOAD_SECONDS"] = $"{seconds}" }));

Task("SplitClusters")
    .Description("The splits of Akka.Cluster by restarts inside a cut.")
    .Does(() => Run(
        "dotnet",
        "run -c Release --project tests/GossipCluster.EndToEnd.Tests -- -class *.SplitClusterTests",
        new Dictionary<string, string> { ["GOSSIPCLUSTER_LONG"] = "1" }));

Task("MultiNodeFull")
    .Description("All tests on processes, those that take long too, with a nemesis of 180 s: --seed=N (default: another one each time; it is printed).")
    .Does(() =>
    {
        Information($"The seed of the nemesis is {seed}.");
        Run(
            "dotnet",
            "run -c Release --project tests/GossipCluster.EndToEnd.Tests -- -diagnostics",
            new Dictionary<string, string> { ["GOSSIPCLUSTER_LONG"] = "1", ["GOSSIPCLUSTER_NEMESIS_SECONDS"] = "180", ["GOSSIPCLUSTER_NEMESIS_SEED"] = $"{seed}" });
    });

Task("Nemesis")
    .Description("The nemesis alone: --seed=N --seconds=N (default 30).")
    .Does(() => Run(
        "dotnet",
        "run -c Release --project tests/GossipCluster.EndToEnd.Tests -- -diagnostics -class *.NemesisTests",
        new Dictionary<string, string>
        {
            ["GOSSIPCLUSTER_LONG"] = "1",
            ["GOSSIPCLUSTER_NEMESIS_SECONDS"] = $"{seconds}",
            ["GOSSIPCLUSTER_NEMESIS_SEED"] = $"{seed}",
        }));

Task("Healing")
    .Description("How long healing takes after each kind of fault; with a cut of ten minutes among them.")
    .Does(() => Run("dotnet", "run -c Release --project tests/GossipCluster.EndToEnd.Tests -- -explicit only -diagnostics -class *.HealingFigures"));

Task("Upgrade")
    .Description("Upgrades a cluster of the real program of a release to this tree, or checks its refusal if it is too old: --from=0.5, or a commit.")
    .Does(() =>
    {
        var old = $"{work}/old";
        CleanDirectory(old);
        Run("bash", $".ci/previous \"{old}\" {CommitOf(Argument<string>("from"))}");
        Run(
            "dotnet",
            $"run -c {configuration} --project tests/GossipCluster.EndToEnd.Tests -- -explicit on -diagnostics -class *.OldProgramSpec",
            new Dictionary<string, string> { ["GOSSIPCLUSTER_LONG"] = "1", ["GOSSIPCLUSTER_PREVIOUS"] = old });
    });

Task("Bench")
    .Description("Benchmarks: --filter=*Increment* (default: all).")
    .Does(() => Run("dotnet", $"run -c Release --project tests/GossipCluster.Benchmarks -- --filter {filter}"));

Task("Compare")
    .Description("CPU time of an operation, this tree against a commit: --base=COMMIT (default: HEAD), --workloads=write,read,..., --rounds=N, --keys=N.")
    .Does(() => WithSourceOf(Argument("base", "HEAD"), source =>
    {
        CleanDirectory("artifacts/compare");
        Run("dotnet", $"publish \"{source}/src/GossipCluster.Node\" -c Release -p:RunAnalyzers=false -o artifacts/compare/base");
        Run("dotnet", "publish src/GossipCluster.Node -c Release -o artifacts/compare/new");

        // Each version runs as it was shipped.
        var dockerfile = System.IO.File.ReadAllText($"{source}/docker/Dockerfile");
        var asShipped = dockerfile.Contains("DOTNET_GCgen0size") ? "" : ",DOTNET_GCgen0size=0";
        var given = new[] { "workloads", "rounds", "keys" }.Where(HasArgument);
        var options = string.Concat(given.Select(name => $" --{name} {Argument<string>(name)}"));
        var programs = $"artifacts/compare/base{asShipped} artifacts/compare/new";
        Run("dotnet", $"run -c Release --project tests/GossipCluster.Benchmarks -- compare {programs}{options}");
    }));

Task("Pack")
    .Description("The packages for applications, with symbols, into artifacts/packages: --package-version=N.")
    .Does(() =>
    {
        CleanDirectory(packages);

        // The target Publish packs the tool, together with its node.
        var libraries = GetFiles("src/*/*.csproj")
            .Where(project => System.IO.File.ReadAllText(project.FullPath).Contains("<IsPackable>true</IsPackable>"))
            .Where(project => project.GetFilename().FullPath != "GossipCluster.Cli.csproj");
        foreach (var library in libraries) Run("dotnet", $"pack \"{library}\" {common} -o \"{packages}\"");
    });

Task("Archives")
    .Description("Archives that need no .NET, and SHA256SUMS, into artifacts/: --rid=linux-x64,linux-arm64,win-x64,osx-arm64 (default).")
    .Does(() =>
    {
        foreach (var rid in rids) BuildArchive(rid);

        var archives = GetFiles($"artifacts/gossip-cluster-{version}-*").OrderBy(file => file.FullPath, StringComparer.Ordinal);
        var lines = archives.Select(file => $"{CalculateFileHash(file).ToHex()}  {file.GetFilename()}\n");
        System.IO.File.WriteAllText("artifacts/SHA256SUMS", string.Concat(lines));
        if (rids.Contains(ownRid)) Run($"{work}/gossip-cluster-{version}-{ownRid}/gossip", "serve --version");
    });

Task("Publish")
    .IsDependentOn("Pack")
    .IsDependentOn("Archives")
    .Description("Packages, the tool and archives, into artifacts/: --package-version=N, --rid=linux-x64,… (default: this machine's).")
    .Does(() =>
    {
        var tool = $"{work}/tool";
        CleanDirectory(tool);

        // One tool for all systems, with a node that is compiled ahead for some of them: it runs on the runtime that runs the tool.
        Run("dotnet", $"publish src/GossipCluster.Node {common} -o \"{tool}/node/any\"");
        foreach (var rid in rids)
            Run("dotnet", $"publish src/GossipCluster.Node {forPlatform} -r {rid} --no-self-contained -o \"{tool}/node/{rid}\"");
        Run("dotnet", $"pack src/GossipCluster.Cli {common} \"-p:NodeFolder={tool}/node\" -o \"{packages}\"");

        // As somebody who has nothing but what was published.
        Run(
            "dotnet",
            $"tool install GossipCluster.Cli --version {version} --source \"{packages}\" --tool-path \"{tool}/installed\"",
            new Dictionary<string, string> { ["NUGET_PACKAGES"] = $"{tool}/cache" });
        Run($"{tool}/installed/gossip", "serve --version");
    });

Task("Docs")
    .Description("The manual as a site with search and the .NET API, into artifacts/site. With --serve, also on http://localhost:8080.")
    .Does(() =>
    {
        // docfx is not in the tool manifest, because it is a large download that no other target needs.
        const string docfx = "tool exec docfx@2.81.0 --yes --";
        CleanDirectory("artifacts/site");
        CleanDirectory($"{work}/api");
        Run("dotnet", $"{docfx} .docfx.json --warningsAsErrors");
        if (HasArgument("serve")) Run("dotnet", $"{docfx} serve artifacts/site");
    });

Task("Format")
    .Description("Formats the tree after .editorconfig.")
    .Does(() => Run("dotnet", "format GossipCluster.sln"));

Task("Ci")
    .Description("What continuous integration runs, and nothing else. With --all, every long test instead of a fifth.")
    .Does(() => Run("bash", HasArgument("all") ? ".ci/run --all" : ".ci/run"));

RunTarget(target);
