// One command does each thing: dotnet tool restore && dotnet cake --target=NAME. To list the targets: dotnet cake --description
var target = Argument("target", "Test");
var configuration = Argument("configuration", "Release");
var seeds = Argument("seeds", 200_000);
var firstSeed = Argument("first-seed", 0);
var seconds = Argument("seconds", 30);
var filter = Argument("filter", "*");
var seed = Argument("seed", new System.Random().Next(1, 1_000_000));

var version = Argument("package-version", XmlPeek("Directory.Build.props", "/Project/PropertyGroup/Version"));
var rids = Argument("rid", IsRunningOnWindows() ? "win-x64" : "linux-x64").Split(',');

// ContinuousIntegrationBuild keeps the paths of this machine out of the symbols.
var common = $"-c Release -p:Version={version} -p:ContinuousIntegrationBuild=true";
var packages = MakeAbsolute(Directory("artifacts/packages")).FullPath;

void Run(string command, string arguments, IDictionary<string, string> environment = null)
{
    var code = StartProcess(command, new ProcessSettings { Arguments = arguments, EnvironmentVariables = environment });
    if (code != 0) throw new CakeException($"{command} {arguments} ended with {code}.");
}

// The commits of earlier releases.
var releases = new Dictionary<string, string>
{
    ["0.0"] = "6db27b2",
    ["0.1"] = "c8cb42f",
    ["0.2"] = "3072a2a",
    ["0.3"] = "cab719bd",
    ["0.4"] = "09c25cd7",
};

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
        "run -c Release --project tests/GossipCluster.EndToEnd.Tests",
        new Dictionary<string, string> { ["GOSSIPCLUSTER_LOAD_SECONDS"] = $"{seconds}" }));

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
        new Dictionary<string, string> { ["GOSSIPCLUSTER_NEMESIS_SECONDS"] = $"{seconds}", ["GOSSIPCLUSTER_NEMESIS_SEED"] = $"{seed}" }));

Task("Healing")
    .Description("How long healing takes after each kind of fault; with a cut of ten minutes among them.")
    .Does(() => Run("dotnet", "run -c Release --project tests/GossipCluster.EndToEnd.Tests -- -explicit only -diagnostics -class *.HealingFigures"));

Task("Upgrade")
    .Description("Upgrades a cluster of the real program of a release to this tree, or checks its refusal if it is too old: --from=0.4, or a commit.")
    .Does(() => WithSourceOf(Argument<string>("from"), source =>
    {
        Run("dotnet", $"publish \"{source}/src/GossipCluster.Node\" -c Release -p:RunAnalyzers=false -o \"{source}/node\"");
        Run(
            "dotnet",
            $"run -c {configuration} --project tests/GossipCluster.EndToEnd.Tests -- -explicit only -diagnostics -class *.OldProgramSpec",
            new Dictionary<string, string> { ["GOSSIPCLUSTER_OLD_NODE"] = $"{source}/node/GossipCluster.Node.dll" });
    }));

Task("Bench")
    .Description("Benchmarks: --filter=*Increment* (default: all).")
    .Does(() => Run("dotnet", $"run -c Release --project tests/GossipCluster.Benchmarks -- --filter {filter}"));

Task("Compare")
    .Description("CPU time of an operation, this tree against a commit: --base=COMMIT (default: HEAD), --workloads=write,read,..., --rounds=N, --keys=N.")
    .Does(() => WithSourceOf(Argument("base", "HEAD"), source =>
    {
        CleanDirectory("artifacts/compare");
        Run("dotnet", $"publish {source}/src/GossipCluster.Node -c Release -p:RunAnalyzers=false -o artifacts/compare/base");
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
        foreach (var library in new[] { "Core", "Actors", "Client", "Commands", "Server", "Embedded", "Node", "Extensions", "Aspire" })
            Run("dotnet", $"pack src/GossipCluster.{library} {common} -o {packages}");
    });

Task("Publish")
    .IsDependentOn("Pack")
    .Description("Packages, the tool and self-contained programs, into artifacts/: --package-version=N, --rid=linux-x64,linux-arm64,… (default: linux-x64).")
    .Does(() =>
    {
        var work = MakeAbsolute(Directory("artifacts/work")).FullPath;
        CleanDirectory(work);

        // One tool for all systems, with a node that is compiled ahead for some of them: it runs on the runtime that runs the tool.
        Run("dotnet", $"publish src/GossipCluster.Node {common} -o {work}/tool-node/any");
        foreach (var rid in rids) Run("dotnet", $"publish src/GossipCluster.Node {common} -r {rid} --no-self-contained -o {work}/tool-node/{rid}");
        Run("dotnet", $"pack src/GossipCluster.Cli {common} -p:NodeFolder={work}/tool-node -o {packages}");

        foreach (var rid in rids)
        {
            var name = $"gossip-cluster-{version}-{rid}";
            Run("dotnet", $"publish src/GossipCluster.Node {common} -r {rid} --self-contained -o {work}/node-{rid}");
            Run("dotnet", $"publish src/GossipCluster.Cli {common} -r {rid} --self-contained -p:PublishSingleFile=true -p:PackAsTool=false -p:DebugType=embedded -p:NodeFolder={work}/node-{rid} -o {work}/{name}");
            Run("tar", $"-czf artifacts/{name}.tar.gz -C {work} {name}");
        }

        // As somebody who has nothing but what was published.
        Run("dotnet", $"tool install GossipCluster.Cli --version {version} --source {packages} --tool-path {work}/tool", new Dictionary<string, string> { ["NUGET_PACKAGES"] = $"{work}/cache" });
        Run($"{work}/tool/gossip", "--help");
        if (rids.Contains("linux-x64") && IsRunningOnLinux()) Run($"{work}/gossip-cluster-{version}-linux-x64/gossip", "--help");
    });

Task("Format")
    .Description("Formats the tree after .editorconfig.")
    .Does(() => Run("dotnet", "format GossipCluster.sln"));

Task("Ci")
    .Description("What continuous integration runs, and nothing else. With --all, every long test instead of a fifth.")
    .Does(() => Run("bash", HasArgument("all") ? ".ci/run --all" : ".ci/run"));

RunTarget(target);
