using System.Text;
using GossipCluster.Cli.Transfer.Files;

namespace GossipCluster.Cli.Tests.Transfer.Files;

public sealed class JsonLinesReaderTests : IDisposable
{
    private const string First = """{"type":"counters","bucket":"b","key":"ü","datatype":"counter","value":1}""";
    private const string Second = """{"type":"sets","bucket":"b","key":"ü","datatype":"set","value":["a"]}""";

    private readonly Scratch _scratch = new();

    [Theory]
    [InlineData($"\uFEFF{First}\r\n\r\n  \r\n\uFEFF{Second}")]
    [InlineData($"\n{First}\r{Second}\n\n")]
    [InlineData("""{ "value": 1, "key": "\u00fc", "bucket": "b", "type": "counters", "remarks": "x" }""" + $"\n{Second}")]
    public async Task A_variant_gives_the_same_keys(string text) =>
        Assert.Equal([First, Second], await Scratch.LinesAsync(_scratch.Save("a.txt", text)));

    [Fact]
    public async Task What_PowerShell_redirects_into_a_file_is_read() =>
        Assert.Equal([First, Second], await Scratch.LinesAsync(_scratch.Save("a.jsonl", $"{First}\r\n{Second}\r\n", Encoding.Unicode)));

    [Theory]
    [InlineData(First, "same key is on line 1")]
    [InlineData("[", "jq -c")]
    [InlineData(JsonLinesWriter.Incomplete, "keys are missing")]
    [InlineData("""{"type":"counters","bucket":"b","ke""", "not valid JSON")]
    [InlineData("""{"type":"counters","bucket":"b","key":"a","value":1,"value":2}""", "not valid JSON")]
    [InlineData("""{"type":"counters","bucket":"b","key":"a","Value":1}""", "lower case")]
    [InlineData("""{"type":"counters","bucket":"b","key":"a"}""", "'value' is missing")]
    [InlineData("""{"type":"counters","key":"a","value":1}""", "--bucket")]
    [InlineData("""{"type":"counters","bucket":"b","key":7,"value":1}""", "key must be a string")]
    [InlineData("""{"type":"counters","bucket":"b","key":"\ud800","value":1}""", "Unicode")]
    public Task A_bad_line_is_named(string line, string cause) =>
        Scratch.AssertRefusedAsync(_scratch.Save("a.jsonl", $"{First}\n\n{line}\n{Second}\n"), 3, cause);

    [Theory]
    [InlineData("counters", "1.2E+11", "whole number")]
    [InlineData("counters", "\"1\"", "whole number")]
    [InlineData("counters", "null", "whole number")]
    [InlineData("counters", """1,"initial":1""", "Only a limit")]
    [InlineData("counters", "1,\"atomic\":\"yes\"", "atomic must be true or false")]
    [InlineData("counters", """1,"props":{"ttl":1.5}""", "ttl in props cannot be")]
    [InlineData("counters", """1,"bucket_props":{"colour":1}""", "unknown property")]
    [InlineData("limits", "-1", "from 0")]
    [InlineData("flags", "\"true\"", "true or false")]
    [InlineData("registers", """{"name":"Ann"}""", "a string or")]
    [InlineData("sets", """["a",1]""", "must be a string")]
    [InlineData("ranks", """[["a","NaN"]]""", "a name and a score")]
    [InlineData("ranks", """[["a",1],["a",2]]""", "only once")]
    [InlineData("hlls", "5", "registers")]
    [InlineData("hlls", "5,\"registers\":\"/w==\"", "damaged")]
    [InlineData("maps", """{"name":"Ann"}""", "must end with its type")]
    [InlineData("maps", """{"a_map":{"n_counter":"x"}}""", "'n_counter' must be a whole number")]
    [InlineData("old", "1", "retired")]
    [InlineData("none", "1", "no bucket type 'none'")]
    [InlineData("redis", "[],\"datatype\":\"list\"", "no empty")]
    [InlineData("redis", "[],\"datatype\":\"stream\"", "A stream needs --type redis-atomic")]
    [InlineData("redis", "[],\"datatype\":\"vectorset\"", "A Redis key is")]
    public Task A_value_that_a_node_would_refuse_is_named(string type, string value, string cause) => Scratch.AssertRefusedAsync(
        _scratch.Save("a.jsonl", $$"""{"type":"{{type}}","bucket":"0","key":"k","value":{{value}}}"""), 1, cause);

    [Theory]
    [InlineData("counters", """{"key":"?","value":1}""", 1024)]
    [InlineData("sets", """{"key":"k","value":["?"]}""", 65_536)]
    [InlineData("maps", """{"key":"k","value":{"?_flag":true}}""", 1024)]
    [InlineData("registers", """{"key":"k","value":"?"}""", 4 << 20)]
    public async Task Sizes_are_checked_in_bytes(string type, string line, int bytesMax)
    {
        var largest = new string('ü', bytesMax / 2);

        Assert.Single(await Scratch.LinesAsync(Save(largest), type, "b"));
        await Scratch.AssertRefusedAsync(Save(largest + "x"), 1, $"at most {bytesMax}", type, "b");

        string Save(string text) => _scratch.Save("a.jsonl", line.Replace("?", text, StringComparison.Ordinal));
    }

    [Fact]
    public void A_line_without_an_end_is_refused_before_it_takes_all_memory()
    {
        using var source = new TextSource(_scratch.Save("a.jsonl", new string('x', 1 << 20)), encoding: null);
        using var reader = new JsonLinesReader(source, type: null, bucket: null) { LineBytesMax = 100_000 };

        Assert.Contains("100000 bytes", Assert.Throws<InvalidDataException>(() => reader.MoveNext()).Message, StringComparison.Ordinal);
    }

    public void Dispose() => _scratch.Dispose();
}
