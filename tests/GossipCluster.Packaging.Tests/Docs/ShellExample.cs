using System.Globalization;
using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Docs;

/// <summary>Runs the <c>bash</c> blocks of a page as one script, with the ports of a test cluster in place of the usual ones.</summary>
/// <remarks>
/// Every command must exit with 0. A comment after <c>curl</c> or <c>redis-cli</c> can begin with the expected answer: a status, JSON with
/// <c>...</c> for any text, or a Redis reply. Without a status, it must be below 400.
/// </remarks>
internal static partial class ShellExample
{
    /// <summary>The data folder in examples that delete the disk of a node.</summary>
    public const string DataFolder = "~/gossip-healing";

    // The functions save each answer in a file that is named after the line of the page.
    private const string Prelude = """
        set -eo pipefail
        export HOME=$PWD
        trap 'echo "Line $LINENO has failed." >&2' ERR
        gossip() {
          # Only this command does not read the variable.
          if [[ $1 == bench && $* != *--node* ]]; then set -- "$@" --node "$GOSSIPCLUSTER_NODE"; fi
          dotnet "$GOSSIP_DLL" "$@"
        }
        redis-cli() { command redis-cli -e -p "$REDIS_PORT" "$@" | tee "${BASH_LINENO[0]}.redis"; }
        wait_until_served() {
          for _ in {1..120}; do
            [[ $(command curl -q -sS --noproxy '*' "$1") != '{"state":"served"'* ]] || return 0
            sleep 1
          done
        }
        curl() {
          # After a change of the ring, the overview calls a busy node delayed. The page shows the answer of a calm cluster.
          [[ $1 != */cluster/overview ]] || wait_until_served "$1"
          command curl -q -sS --noproxy '*' -o "${BASH_LINENO[0]}.body" -w '%{http_code}' "$@" > "${BASH_LINENO[0]}.status" &&
            cat "${BASH_LINENO[0]}.body"
        }
        source ./page.sh
        """;

    /// <summary>Returns a sentence for each command that has not done what the page says.</summary>
    public static async Task<IReadOnlyList<string>> RunAsync(Page page, GossipDev cluster)
    {
        var lines = LinesOf(page.BlocksIn("bash"));
        if (lines.Find(OtherAddress().IsMatch) is { } other) return [$"{page.Name}: this is no address of 'gossip dev': {other}"];
        var folder = Directory.CreateTempSubdirectory("gossip-example-");
        try
        {
            return await RunAsync(page, ForTest(string.Join('\n', lines), cluster), folder.FullName, EnvironmentOf(cluster));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>The same for a script with the line numbers of its page. The shell runs the setup first.</summary>
    public static async Task<IReadOnlyList<string>> RunAsync(
        Page page, string script, string folder, IReadOnlyDictionary<string, string> environment, string setup = "")
    {
        await File.WriteAllTextAsync(Path.Combine(folder, "page.sh"), script);
        var (code, output) = await Command.RunAsync(["bash", "-c", $"{setup}\n{Prelude}"], folder, environment);
        if (code != 0) return [$"{page.Name}: exit code {code}\n{output}"];
        return
        [
            .. from line in script.Split('\n').Index()
               let number = (line.Index + 1).ToString(CultureInfo.InvariantCulture)
               let problem = ProblemOf(line.Item, Path.Combine(folder, number))
               where problem is not null
               select $"{page.Name}:{number}: {problem}",
        ];
    }

    /// <summary>The lines of a page. Those outside of these blocks are empty.</summary>
    public static List<string> LinesOf(IEnumerable<string> blocks)
    {
        List<string> lines = [];
        foreach (var block in blocks) lines.AddRange(block.Split('\n').Skip(lines.Count).ToList());
        return lines;
    }

    /// <summary>Replaces the usual ports and folder by those of the test.</summary>
    public static string ForTest(string script, GossipDev cluster) => UsualPort()
        .Replace(script, match => PortOf(cluster, match.Value).ToString(CultureInfo.InvariantCulture))
        .Replace(DataFolder, $"'{cluster.DataFolder}'", StringComparison.Ordinal)
        .Replace("--duration 10s", "--duration 1s", StringComparison.Ordinal);

    private static int PortOf(GossipDev cluster, string usual) => int.Parse(usual, CultureInfo.InvariantCulture) switch
    {
        8090 => cluster.DashboardPort,
        >= 8091 and var http => cluster.HttpPort + (http - 8091),
        var redis => cluster.RedisPort + (redis - 6379),
    };

    private static Dictionary<string, string> EnvironmentOf(GossipDev cluster) => new(StringComparer.Ordinal)
    {
        ["PATH"] = Environment.GetEnvironmentVariable("PATH")!,
        ["GOSSIP_DLL"] = GossipCli.Published ?? typeof(Cli.Processes.NodeBinary).Assembly.Location,
        ["GOSSIPCLUSTER_NODE"] = string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{cluster.HttpPort}"),
        ["REDIS_PORT"] = cluster.RedisPort.ToString(CultureInfo.InvariantCulture),
    };

    private static string? ProblemOf(string line, string files)
    {
        string? Read(string kind) => File.Exists($"{files}.{kind}") ? File.ReadAllText($"{files}.{kind}").Trim() : null;
        var expected = ExpectedAnswer().Match(line).Groups;
        var (number, json) = (expected["number"].Value, expected["json"].Value);
        if (Read("redis") is { } reply)
        {
            var shown = ExpectedReply().Match(line);
            return !shown.Success || reply == shown.Groups["reply"].Value ? null : $"the reply is {reply}";
        }

        if (Read("printed")?.ReplaceLineEndings(" ") is { } printed)
        {
            return line.EndsWith($" # {printed}", StringComparison.Ordinal) ? null : $"the program prints {printed}";
        }

        if (Read("status") is not { } status) return null;

        var body = Read("body") ?? string.Empty;
        var pattern = string.Join(".*", json.Split("...").Select(Regex.Escape));
        var isRight = (number.Length == 0 ? status[0] is '2' or '3' : status == number)
            && (json.Length == 0 || Regex.IsMatch(body, $"^{pattern}$", RegexOptions.Singleline, TimeSpan.FromSeconds(10)));
        return isRight ? null : $"the answer is {status} {body}";
    }

    [GeneratedRegex(@"(?<=:|-p )(809[0-3]|6379|638[01])\b", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex UsualPort();

    [GeneratedRegex(
        @"^[^#]*(://(?!127\.0\.0\.1:)|(?<=\.\d+:|-p )(?!(809[0-3]|6379|638[01])\b)\d)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000)]
    private static partial Regex OtherAddress();

    [GeneratedRegex(@"\s# (?<number>\d+)? ?(?<json>\{.*\})?", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex ExpectedAnswer();

    /// <summary>Into a pipe, redis-cli writes a string without quotes, and nothing for nil.</summary>
    [GeneratedRegex(@"\s# ((?<reply>\d+|OK)|""(?<reply>[^""]*)""|\(nil\))", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex ExpectedReply();
}
