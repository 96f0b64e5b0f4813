using System.Net;

namespace GossipCluster.Commands.Tests.Data;

public sealed class QueryVerbTests
{
    private readonly Queue<string> _pages = [];

    [Theory]
    [InlineData("0.1", "0.20", "0.30")]
    [InlineData("-0.75", "0.7", "-0.05")]
    [InlineData("9223372036854775807", "0.0000000000000000000000000001", "9223372036854775807.0000000000000000000000000001")]
    public async Task The_parts_of_a_sum_are_added_exactly(string first, string second, string sum)
    {
        _pages.Enqueue($$"""{"sum":{{first}},"next":"a"}""");
        _pages.Enqueue($$"""{"sum":{{second}}}""");

        Assert.Equal((ExitCode.Done, sum), await RunAsync(("--sum", "/total")));
    }

    [Fact]
    public async Task A_count_is_partial_if_any_part_was()
    {
        _pages.Enqueue("""{"count":2,"next":"a","partial":true,"stats":{"index":"/n","entries":3,"documents":1}}""");
        _pages.Enqueue("""{"count":5,"stats":{"index":"/n","entries":6,"documents":1}}""");

        var (code, output) = await RunAsync(("--count", "true"), ("--stats", "true"));

        Assert.Equal(ExitCode.WithFailures, code);
        Assert.StartsWith("7\nIndex: /n. Entries read: 9. Documents read: 2.\nToo few primaries", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_empty_page_does_not_end_the_results()
    {
        _pages.Enqueue("""{"results":[],"next":"a"}""");
        _pages.Enqueue("""{"results":[{"key":"k"}]}""");

        Assert.Equal((ExitCode.Done, "k"), await RunAsync(("--where", """{"/n":1}""")));
    }

    [Fact]
    public async Task Each_group_has_a_line()
    {
        _pages.Enqueue("""{"count":3,"sum":4,"groups":[{"count":1,"sum":0},{"value":"ann","count":2,"sum":4}]}""");

        Assert.Equal((ExitCode.Done, "(missing) = 0\n\"ann\" = 4"), await RunAsync(("--group", "/customer"), ("--sum", "/total")));
    }

    private Task<(int Code, string Output)> RunAsync(params (string, string)[] options)
    {
        var cluster = new ScriptedCluster(new ScriptedNode(1));
        cluster.Answers["/types/t/buckets/b/query"] = () => new(HttpStatusCode.OK) { Content = new StringContent(_pages.Dequeue()) };
        return cluster.RunAsync("query", [("TYPE", "t"), ("BUCKET", "b"), .. options]);
    }
}
