using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Redis;

namespace GossipCluster.Node.Tests.Redis.Options;

/// <summary>Compares how Redis and a node read the arguments of every command: the effect, the text of errors, and their order.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class OptionOracleTests(RedisNode node)
{
    private const int TrialsAtOnce = 100;
    private const int ShownForEachCommand = 4;

    [Theory]
    [InlineData(Twins.Plain, 3)]
    [InlineData(Twins.Atomic, 2)]
    public async Task Repeated_conflicting_and_malformed_options_are_read_as_in_Redis(int database, int protocol)
    {
        // Redis gets the limit that strings have in a node.
        using var server = await RedisServer.StartAsync("--databases", "32", "--proto-max-bulk-len", "4mb");
        using var twins = await Twins.ConnectAsync(server, node, database, protocol);
        var known = KnownDifferences();
        List<string> differences = [];

        foreach (var grammar in Grammar.All.Where(grammar => RedisCommand.AllOf(database == Twins.Atomic).ContainsKey(grammar.Name)))
        {
            var trials = CallsOf(grammar, database).Select(call => new Trial(grammar, call, database, protocol));
            var found = await DifferencesAsync(twins, trials);
            differences.AddRange(found.Where(line => !known.IsMatch(line)).OrderBy(line => line.Length).Take(ShownForEachCommand));
        }

        Assert.True(differences.Count == 0, $"CALL => REDIS => NODE\n{string.Join('\n', differences)}");
    }

    /// <summary>Each command has its own seed, so that a new grammar does not change the calls of the others.</summary>
    private static IEnumerable<string[]> CallsOf(Grammar grammar, int database)
    {
        var random = new Random(database + grammar.Name.Sum(letter => letter));
        var calls = Enumerable.Range(0, (LongTests.AreOn ? 30 : 5) * (1 + grammar.Options.Length)).Select(_ => grammar.RandomCall(random));
        return LongTests.AreOn ? calls.Concat(grammar.OddCalls(random)) : calls;
    }

    private static async Task<List<string>> DifferencesAsync(Twins twins, IEnumerable<Trial> trials)
    {
        List<string> differences = [];
        foreach (var some in trials.Chunk(TrialsAtOnce))
        {
            foreach (var (trial, redis, ours) in some.Zip(await Trial.RunAsync(twins.Redis, some), await Trial.RunAsync(twins.Ours, some)))
            {
                var words = trial.Call.Select(word => word is "" or [' ', ..] or [.., ' '] ? $"'{word}'" : word);
                if (redis != ours) differences.Add($"{string.Join(' ', words)} => {redis} => {ours}");
            }
        }

        return differences;
    }

    private static Regex KnownDifferences()
    {
        using var reader = new StreamReader(typeof(Grammar).Assembly.GetManifestResourceStream("KnownDifferences.txt")!);
        var patterns = reader.ReadToEnd().Split('\r', '\n').Where(line => line is [not '#', ..]);
        return new Regex(string.Join('|', patterns), RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(10));
    }
}
