using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;

namespace GossipCluster.Node.Tests.Redis.Options;

/// <summary>One call on fresh keys. It leaves the database and the connection as they were.</summary>
internal sealed partial class Trial
{
    private static readonly string[] Inspections =
        ["GET key", "LRANGE key 0 -1", "ZUNION 1 key WITHSCORES", "HMGET key a b c", "PERSIST key"];

    private static readonly string[] StreamInspections = ["XRANGE key - +", "XINFO GROUPS key"];

    private readonly Grammar _grammar;
    private readonly List<string[]> _commands = [];
    private readonly Range _compared;

    public Trial(Grammar grammar, string[] call, int database, int protocol)
    {
        _grammar = grammar;
        Call = call;
        string[] keys = [.. call.Intersect(Grammar.Keys.Keys, StringComparer.Ordinal)];
        Add(keys.SelectMany(key => Grammar.Keys[key]));

        var start = _commands.Count;
        if (grammar.Blocks) Add("MULTI");
        _commands.Add(call);
        if (grammar.Blocks) Add("EXEC");

        var onKeys = BucketCommand.All.GetValueOrDefault(grammar.Name);
        if (onKeys is { Use: not KeyUse.Read } && !grammar.ComparesOnlyErrors) Inspect(keys);
        _compared = start.._commands.Count;

        // After a mistake, any word can be a key.
        if (onKeys is null) Add("RESET", $"HELLO {protocol}", $"SELECT {database}");
        _commands.Add(["DEL", .. call]);
    }

    public string[] Call { get; }

    [GeneratedRegex(@"(?<=^|^\*\[)-[A-Z]+ .*", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Error { get; }

    /// <summary>Runs trials as one pipeline. For each one, it returns the reply and the resulting contents of its keys.</summary>
    public static async Task<List<string>> RunAsync(RedisClient client, Trial[] trials)
    {
        await client.SendAsync(string.Concat(trials.SelectMany(trial => trial._commands)
            .Select(words => $"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}")));

        List<string> outcomes = [];
        foreach (var trial in trials)
        {
            var replies = new string[trial._commands.Count];
            for (var i = 0; i < replies.Length; i++) replies[i] = await client.ReadAsync();
            outcomes.Add(string.Join("; ", replies[trial._compared].Select(trial.Comparable)));
        }

        return outcomes;
    }

    private string Comparable(string reply)
    {
        if (Error.IsMatch(reply))
            return reply.Replace(" Operation against a key holding the wrong kind of value", "", StringComparison.Ordinal);
        if (_grammar.ComparesOnlyErrors) return "no error";

        reply = Twins.WithoutLag(Scores.Shortest(reply));
        return _grammar.IsUnordered ? string.Join(' ', reply.Split('[', ']', ' ').Order(StringComparer.Ordinal)) : reply;
    }

    private void Inspect(string[] keys) => Add(
        from key in keys
        from inspection in _grammar.Name.StartsWith('X') ? StreamInspections : Inspections
        select inspection.Replace("key", key, StringComparison.Ordinal));

    private void Add(params IEnumerable<string> commands) => _commands.AddRange(commands.Select(command => command.Split(' ')));
}
