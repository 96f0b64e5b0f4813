namespace GossipCluster.Client.Tests;

public sealed class PooledBodyTests
{
    private static readonly DataKey Key = new("registers", "notes", "a");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(10)]
    [InlineData(5_000)]
    [InlineData(2_000_000)]
    public async Task A_value_stays_as_it_is_when_its_memory_serves_the_next_answer(int length)
    {
        string[] texts = [new('x', length), new('y', length - 1)];
        await using var server = new ScriptedServer([.. texts.Select(AnswerWith)]);
        using var client = new GossipClusterClient(server.Url);

        var first = await client.ReadJsonAsync(Key, cancel: Cancel);
        var second = await client.ReadJsonAsync(Key, cancel: Cancel);

        Assert.Equal(texts, new[] { first, second }.Select(read => read.Value.GetString()), StringComparer.Ordinal);
    }

    [Fact]
    public async Task A_read_whose_answer_breaks_off_is_repeated()
    {
        var text = new string('x', 5_000);
        await using var server = new ScriptedServer(AnswerWith(text)[..^100], AnswerWith(text)) { CloseAfterEach = true };
        using var client = new GossipClusterClient(server.Url);

        var read = await client.ReadJsonAsync(Key, cancel: Cancel);

        Assert.Equal(text, read.Value.GetString());
    }

    private static string AnswerWith(string text) => ScriptedServer.Answer("200 OK", $$"""{"value":"{{text}}"}""");
}
