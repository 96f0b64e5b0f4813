using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Scripts give the results of Redis 7.0.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class ScriptOracleTests(RedisNode node)
{
    private const string AnyError = "(error)";
    private const string Refusal = "-ERR Scripts cannot use ";

    public static TheoryData<string> Kinds => [.. ScriptGenerator.Kinds];

    /// <summary>GOSSIPCLUSTER_SCRIPTS sets the number of scripts of each kind.</summary>
    private static int ScriptCount =>
        int.TryParse(Environment.GetEnvironmentVariable("GOSSIPCLUSTER_SCRIPTS"), CultureInfo.InvariantCulture, out var count) ? count
        : LongTests.AreOn ? 2000
        : 100;

    [Fact]
    public async Task Scripts_get_the_recorded_replies()
    {
        using var ours = await node.EmptyAsync();

        await CheckRecordedAsync(ours);
    }

    [Fact]
    public async Task The_recorded_replies_are_those_of_Redis()
    {
        using var redis = await StartRedisAsync();

        await CheckRecordedAsync(redis.Client);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Generated_scripts_get_the_reply_of_Redis_or_are_refused(string kind)
    {
        using var redis = await StartRedisAsync();
        using var ours = await node.EmptyAsync();
        var generator = new ScriptGenerator(seed: 1);
        var count = kind is "large" ? ScriptCount / 20 : ScriptCount;
        List<string> differences = [];
        var refusals = 0;

        for (var i = 0; i < count; i++)
        {
            if (i == count / 2) await Task.WhenAll(redis.Client.RunAsync("HELLO 3"), ours.RunAsync("HELLO 3"));
            if (i % 1000 == 0) await redis.FillAsync("SCRIPT FLUSH");
            var (script, body) = generator.Next(kind);
            var replies = await Task.WhenAll(EvalAsync(redis.Client, script), EvalAsync(ours, script));
            if (replies[1].StartsWith(Refusal, StringComparison.Ordinal)) refusals++;
            else if (!AreAlike(replies[0], replies[1])) differences.Add($"{body}\nRedis: {replies[0]}\nhere:  {replies[1]}");
        }

        var summary = $"{kind}: {count} scripts, {refusals} refused, {differences.Count} different";
        TestContext.Current.SendDiagnosticMessage(summary);
        Assert.True(differences.Count == 0, $"{summary}\n{string.Join('\n', differences.OrderBy(text => text.Length).Take(10))}");
        Assert.True(refusals <= count / 10, summary);
    }

    private static Task<RedisServer> StartRedisAsync()
    {
        Platform.RequireLinux("a Redis with the C library that scripts are compared with");
        Assert.SkipUnless(RuntimeInformation.ProcessArchitecture == Architecture.X64, "Redis converts numbers differently than on x64.");
        return RedisServer.StartAsync();
    }

    private static bool AreAlike(string expected, string actual) =>
        string.Equals(expected, actual, StringComparison.Ordinal) || (expected.StartsWith('-') && actual.StartsWith('-'));

    private static async Task CheckRecordedAsync(RedisClient client)
    {
        using var reader = new StreamReader(typeof(ScriptOracleTests).Assembly.GetManifestResourceStream("ScriptReplies.txt")!);
        var lines = (await reader.ReadToEndAsync()).ReplaceLineEndings("\n").Split('\n').Where(line => line is not ("" or ['#', ..]));
        List<string> differences = [];
        foreach (var pair in lines.Chunk(2))
        {
            var protocol = pair[1][0];
            await client.RunAsync($"HELLO {protocol}");
            var reply = await EvalAsync(client, pair[0]);
            var isError = reply.StartsWith('-') && !reply.StartsWith(Refusal, StringComparison.Ordinal);
            var shown = $"{protocol}> {(isError ? AnyError : Escape(reply))}";
            if (!string.Equals(shown, pair[1], StringComparison.Ordinal)) differences.Add($"{pair[0]}\n{pair[1]}\n{shown}");
        }

        Assert.True(differences.Count == 0, $"{differences.Count} replies differ:\n{string.Join('\n', differences)}");
    }

    private static string Escape(string reply) =>
        Regex.Replace(reply, "[^ -~]", unusual => $"\\x{(int)unusual.Value[0]:x2}", RegexOptions.None, Regex.InfiniteMatchTimeout);

    private static async Task<string> EvalAsync(RedisClient client, string script)
    {
        var hasKey = script.Contains("KEYS", StringComparison.Ordinal);
        string[] words = hasKey ? ["EVAL", script, "1", "k", "\0\u00ff\u0080"] : ["EVAL", script, "0"];
        await client.SendAsync($"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}");
        return await client.ReadAsync();
    }
}
