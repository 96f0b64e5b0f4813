using System.Globalization;
using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Packaging.Tests.Docs;

/// <summary>Runs the programs and requests of the tutorials. It leaves out the commands that create projects, which take minutes.</summary>
public sealed partial class TutorialTests : IDisposable
{
    // In the requests of the pages, "dotnet run" is the device, and any other call of dotnet is the application in the background.
    private const string Functions = """
        trap 'kill -9 $(jobs -p) 2>/dev/null || true; wait' EXIT
        mapfile -t application <<< "$APPLICATION"
        mapfile -t device <<< "$DEVICE"
        dotnet() {
          [[ $1 == run ]] || exec dotnet "${application[@]}" "${@:2}" 2>&1
          command dotnet "${device[@]}" "${@:2}" | tee "${BASH_LINENO[0]}.printed"
        }
        """;

    // Starts the node, as the reader does in the first terminal. It gets its own port, because another test can use the default.
    private const string StartOneInstance = """
        dotnet Repairs.dll --urls http://127.0.0.1:5000 --GossipCluster:Remote=127.0.0.1:4050 > n0.log &
        curl -q -sS --noproxy '*' --fail --retry 120 --retry-delay 1 --retry-connrefused http://127.0.0.1:5000/health || exit
        """;

    private static readonly Page First = Page.Of("docs/start/tutorial.md");
    private static readonly Page Second = Page.Of("docs/start/tutorial-device.md");

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-tutorial-");
    private readonly PortRange _ports = PortRange.Take();

    private static string Application => First.BlocksIn("csharp").Single();

    [Fact]
    public async Task The_application_edits_and_lists_jobs_and_keeps_them_when_a_node_is_killed()
    {
        RequireLongTestsAndShell();
        using var turn = ClusterTurn.ForProcesses(4);

        await RunRequestsAsync(First, CSharpExample.Build(First, Application, "tutorial"), device: []);

        Assert.Equal(4, _folder.GetFiles("n?.log").Length);
    }

    [Fact]
    public async Task The_test_of_the_application_passes()
    {
        LongTests.Require();
        using var turn = ClusterTurn.ForProcesses(1);

        // The web SDK would make Program public, and write the list of dependencies that WebApplicationFactory looks for.
        var application = CSharpExample.Compile(First, $"{Application}\npublic partial class Program;").WithAssemblyName("Repairs");
        var applicationFile = CSharpExample.Build(application, "Repairs")[^1];
        var dependencies = Path.ChangeExtension(typeof(TutorialTests).Assembly.Location, "deps.json");
        File.Copy(dependencies, Path.ChangeExtension(applicationFile, "deps.json"), overwrite: true);

        // The assembly of the application is not among the dependencies, so the test program loads it by its path.
        var source = $$"""
            global using Xunit;
            {{First.BlocksIn("cs").Single()}}
            static class Runner
            {
                static Task Main(string[] args)
                {
                    System.Reflection.Assembly.LoadFrom(args[0]);
                    return new JobTests().Concurrent_hours_all_count();
                }
            }
            """;
        var test = CSharpExample.Compile(First, source).AddReferences(application.ToMetadataReference());
        string[] command = ["dotnet", .. CSharpExample.Build(test, "tutorial-test"), applicationFile];
        var environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["ASPNETCORE_TEST_CONTENTROOT_REPAIRS"] = _folder.FullName,
        };

        await Command.SucceedAsync(command, _folder.FullName, environment);

        Assert.Empty(_folder.GetFileSystemInfos());
    }

    [Fact]
    public async Task The_hours_of_the_device_count_and_its_edit_of_a_deleted_job_is_refused()
    {
        RequireLongTestsAndShell();
        using var turn = ClusterTurn.ForProcesses(2);
        var application = CSharpExample.Build(First, WithAddedLines(Application, Second.BlocksIn("diff").Single()), "tutorial-endpoint");
        var device = CSharpExample.Build(Second, WithOwnPorts(Second.BlocksIn("csharp").Single()), "tutorial-device");

        await RunRequestsAsync(Second, application, device);

        Assert.NotEmpty(_folder.GetFiles("*.printed"));
    }

    public void Dispose()
    {
        _ports.Dispose();
        _folder.Delete(recursive: true);
    }

    private static void RequireLongTestsAndShell()
    {
        LongTests.Require();
        Platform.RequireLinux("the shell examples");
        foreach (var program in (string[])["bash", "curl"]) Platform.Require(program);
    }

    /// <summary>Puts each line with a plus after the line that precedes it in the diff.</summary>
    private static string WithAddedLines(string source, string diff)
    {
        var lines = source.Split('\n').ToList();
        var place = 0;
        foreach (var line in diff.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (line[0] == '+') lines.Insert(++place, line[1..]);
            else place = lines.IndexOf(line[1..], place);
            Assert.True(place >= 0, $"The first tutorial lacks this line: {line}");
        }

        return string.Join('\n', lines);
    }

    private async Task RunRequestsAsync(Page page, string[] application, string[] device)
    {
        var requests = ShellExample.LinesOf(page.BlocksIn("sh").Where(block => block.Contains("curl ", StringComparison.Ordinal)));
        var environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["PATH"] = Environment.GetEnvironmentVariable("PATH")!,
            ["HOME"] = _folder.FullName,
            ["APPLICATION"] = string.Join('\n', application),
            ["DEVICE"] = string.Join('\n', device),
        };
        var setup = $"{Functions}\n{WithOwnPorts(StartOneInstance)}";

        var problems = await ShellExample.RunAsync(page, WithOwnPorts(string.Join('\n', requests)), _folder.FullName, environment, setup);

        var log = string.Join('\n', _folder.GetFiles("n?.log").Select(file => File.ReadAllText(file.FullName)));
        TestContext.Current.TestOutputHelper?.WriteLine(log);
        Assert.True(problems.Count == 0, string.Join('\n', problems));
        NodeFailures.AssertNoneIn(log);
    }

    /// <summary>Replaces the ports 5000 to 5003 and 4050 to 4053. Their last digit can be the argument of a shell function.</summary>
    private string WithOwnPorts(string text) => UsualPort().Replace(text, match =>
    {
        var first = _ports.First + (match.Groups["kind"].Value == "500" ? 0 : 4);
        var digit = match.Groups["digit"].Value;
        return digit == "$1" ? Invariant($"$(({first} + $1))") : Invariant($"{first + int.Parse(digit, CultureInfo.InvariantCulture)}");
    });

    [GeneratedRegex(@"(?<=127\.0\.0\.1:)(?<kind>500|405)(?<digit>[0-3]|\$1)", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex UsualPort();
}
