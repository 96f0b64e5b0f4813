using System.Text;
using GossipCluster.Client;
using GossipCluster.Core.Data.Items;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Tests.Redis;
using static GossipCluster.Node.Tests.Http.Data.DocumentRequests;

namespace GossipCluster.Node.Tests.Http.Data.Types;

/// <summary>A bad operation gets the same error on every route, and changes nothing.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class DocumentRefusalsTests(RedisNode node)
{
    private const string Before = """{"list":[1],"n":1,"price":1.5,"text":"a"}""";

    private readonly DocumentRequests _plain = new(node.Node.Url);
    private readonly DocumentRequests _atomic = new(node.Node.Url, "atomic-documents");

    [Theory]
    [InlineData("[]", "400 bad-document", "must be a JSON object")]
    [InlineData("null", "400 bad-document", "must be a JSON object")]
    [InlineData("""{"a":1,"b":2,"a":null}""", "400 bad-document", "twice")]
    [InlineData("""{"o":{"ü":1,"\u00FC":2}}""", "400 bad-document", "twice")]
    [InlineData("""{"l":[[{"/":{"x":1},"x":1,"\/":2}]]}""", "400 bad-document", "twice")]
    [InlineData("""{"a":"\ud800"}""", "400 bad-json", "surrogate")]
    [InlineData("""{"\udc00":1}""", "400 bad-json", "surrogate")]
    [InlineData("""{"a":[{"\ud800x":1}]}""", "400 bad-json", "surrogate")]
    [InlineData("""{"a":["\ud800\u0041"]}""", "400 bad-json", "surrogate")]
    public Task A_bad_document_is_refused(string json, string problem, string cause) => AssertBadDocumentAsync(json, problem, cause);

    [Theory]
    [InlineData("""{"set":{"/o":{},"/o!":1,"/o/a":1}}""", "400 bad-pointer", "overlap")]
    [InlineData("""{"set":{"/n":1,"/\u006e":2}}""", "400 bad-pointer", "overlap")]
    [InlineData("""{"increment":{"/n":1},"remove":["/n"]}""", "400 bad-pointer", "overlap")]
    [InlineData("""{"default":{"/o":{},"/o":1}}""", "400 bad-pointer", "overlap")]
    [InlineData("""{"default":{"/o/a":1},"remove":["/o"]}""", "400 bad-pointer", "overlap")]
    [InlineData("""{"set":{"n":1}}""", "400 bad-pointer", "no JSON pointer")]
    [InlineData("""{"remove":["/a~"]}""", "400 bad-pointer", "no JSON pointer")]
    [InlineData("""{"remove":[""]}""", "400 bad-pointer", "whole document")]
    [InlineData("""{"put":{},"set":{"/n":1}}""", "400 bad-operation", "cannot be combined")]
    [InlineData("""{"customer":"ann"}""", "400 bad-operation", "none of put")]
    [InlineData("""{"set":[]}""", "400 bad-operation", "takes an object")]
    [InlineData("""{"remove":["/n",1]}""", "400 bad-operation", "array of pointers")]
    [InlineData("""{"append":{"/list":2}}""", "400 bad-operation", "array of new elements")]
    [InlineData("""{"increment":{"/n":"0.5"}}""", "400 bad-operation", "number")]
    [InlineData("""{"increment":{"/n":{"by":-5,"atleast":0}}}""", "400 bad-operation", "at_least")]
    [InlineData("""{"set":{"/a":1,"/z/b":1}}""", "409 document-mismatch", "/z")]
    [InlineData("""{"set":{"/a":1},"increment":{"/text":1}}""", "409 document-mismatch", "/text")]
    [InlineData("""{"set":{"/a":1},"append":{"/text":[1]}}""", "409 document-mismatch", "/text")]
    [InlineData("""{"set":{"/a":1},"increment":{"/n":{"by":-2,"at_least":0}}}""", "412 guard-failed", "/n")]
    [InlineData("""{"put":{},"expect":{"/text":"b"}}""", "412 guard-failed", "/text")]
    [InlineData("""{"put":{},"expect":{"/n":1e99999999999}}""", "412 guard-failed", "/n")]
    [InlineData("""{"put":{},"expect":{"/none":null}}""", "412 guard-failed", "/none")]
    [InlineData("""{"set":{"/n":2},"expect_missing":["/n"]}""", "412 guard-failed", "/n")]
    public Task A_bad_edit_is_refused(string json, string problem, string cause) => AssertRefusedAsync(json, problem, cause);

    [Theory]
    [InlineData("{\"a\":", "}")]
    [InlineData("[", "]")]
    public async Task Objects_and_arrays_have_32_levels_however_they_are_written(string open, string close)
    {
        await AssertBadDocumentAsync($$"""{"a":{{Nested(32)}}}""", "400 too-deep", "32 levels");
        await AssertRefusedAsync($$"""{"set":{"/a":{{Nested(32)}} } }""", "400 too-deep", "32 levels");
        await AssertRefusedAsync($$"""{"append":{"/list":[{{Nested(31)}}]} }""", "400 too-deep", "32 levels");
        await AssertRefusedAsync($$"""{"remove":["{{new string('/', 33)}}"]}""", "400 too-deep", "32 levels");
        Assert.Equal("400 too-deep", ProblemOf(await _plain.PutAsync($$"""{"a":{{Nested(100_000)}}}""")));

        await _plain.PutAsync($$"""{"a":{{Nested(31)}}}""");
        await _plain.EditAsync($$"""{"append":{"/b":[{{Nested(30)}}]} }""");
        Assert.Equal($$"""{"a":{{Nested(31)}},"b":[{{Nested(30)}}]}""", await _plain.TextAsync());

        string Nested(int levels) => $"{string.Concat(Enumerable.Repeat(open, levels))}1{string.Concat(Enumerable.Repeat(close, levels))}";
    }

    [Fact]
    public async Task Names_values_and_the_number_of_members_are_limited()
    {
        await AssertBadDocumentAsync($$"""{"{{new string('n', 1025)}}":1}""", "400 bad-document", "1024 bytes");
        await AssertBadDocumentAsync($$"""{"a":"{{new string('v', 4 << 20)}}"}""", "413 operation-too-large", "4194304");
        await AssertBadDocumentAsync(ObjectOf(members: 100_001), "413 operation-too-large", "100000");
    }

    [Fact]
    public async Task A_trailing_comma_is_named_without_advice_about_the_parser()
    {
        var reply = await _plain.PutAsync("""{"a":1,}""");

        Assert.Contains("trailing comma", reply.Body, StringComparison.Ordinal);
        Assert.DoesNotContain("reader options", reply.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_body_must_be_one_merge_patch_in_UTF8()
    {
        var path = $"{_plain.Path}/documents/k";

        var latin = await _plain.SendAsync("PATCH", path, Encoding.Latin1.GetBytes("""{"a":"ü"}"""), "application/json", Problems);
        var other = await _plain.SendAsync("PATCH", path, "[]"u8.ToArray(), "application/json-patch+json", Problems);

        Assert.Equal("400 bad-json", ProblemOf(latin));
        Assert.Equal("415 content-type-not-supported", ProblemOf(other));
        Assert.Equal("400 bad-json", ProblemOf(await _plain.PatchAsync("{}{}")));
        Assert.Equal("400 bad-json", ProblemOf(await _plain.PatchAsync("""{"a":[1""")));
        Assert.Equal(404, (await _plain.ReadAsync()).Status);
    }

    [Theory]
    [InlineData("""{"put":OBJECT}""")]
    [InlineData("""{"set":OBJECT}""")]
    [InlineData("""{"put":{"a":[OBJECT]}}""")]
    public void The_parser_stops_at_a_limit_before_it_takes_memory_for_the_rest(string operation)
    {
        var body = Encoding.UTF8.GetBytes(operation.Replace("OBJECT", ObjectOf(members: 100_000), StringComparison.Ordinal));
        var before = GC.GetAllocatedBytesForCurrentThread();

        var refusal = OperationParser.Parse(DataType.Document, body, new OperationLimits { OperationItemsMax = 100 }, out _, out _);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, body.Length / 10);
        Assert.Equal("operation-too-large", refusal?.Title);
    }

    [Theory]
    [InlineData("""{"put":{"a/b/c":[1,{"x":2}],"o":{"append":[1,2]}}}""", 3)]
    [InlineData("""{"remove":["/a","/b\u002fc"],"expect_missing":["///"]}""", 6)]
    [InlineData("""{"append":{"/a/b":[1,[2,3],{"x":4}]},"set":{"/c":[1,2]}}""", 6)]
    public void A_batch_reserves_memory_for_each_member_and_element_that_the_parser_keeps(string operation, int count) =>
        Assert.Equal(count, DocumentJson.CountMembers(Encoding.UTF8.GetBytes(operation), default));

    [Fact]
    public void No_damaged_edit_makes_the_parser_throw()
    {
        var edit = """
            {"set":{"/a~0/b":{"c":["\u00fc",{"d":1}]}},"remove":["/e","/f"],"increment":{"/g":{"by":1}},"append":{"/":[{}]},"expect":{"":1}}
            """u8;
        for (var at = 0; at < edit.Length; at++)
        {
            foreach (var other in "{}[]\",/~\\ 1e"u8)
            {
                byte[] body = [.. edit[..at], other, .. edit[(at + 1)..]];
                Assert.True(OperationParser.Parse(DataType.Document, body, OperationLimits.Default, out _, out _)?.Status is null or 400);
            }
        }
    }

    private static string ObjectOf(int members) => $"{{{string.Join(',', Enumerable.Range(0, members).Select(i => $"\"/{i}\":0"))}}}";

    private async Task AssertBadDocumentAsync(string json, string problem, string cause)
    {
        await AssertRefusedAsync($$"""{"put":{{json}}}""", problem, cause);

        Assert.Equal(problem, ProblemOf(await _plain.PutAsync(json)));
        Assert.Equal(problem, ProblemOf(await _plain.PatchAsync(json)));
        Assert.Equal(Before, await _plain.TextAsync());
    }

    private async Task AssertRefusedAsync(string operation, string problem, string cause)
    {
        await node.Node.Client.CreateAtomicTypeAsync("atomic-documents", "document", TestContext.Current.CancellationToken);
        await _plain.PutAsync(Before);
        await _atomic.PutAsync(Before);

        var single = await _plain.EditAsync(operation);
        var inBatch = await _plain.InBatchAsync($"\"op\":{operation}");
        var atomic = await _atomic.AtomicAsync($$"""{"key":"k","op":{"set":{"/first":1} } },{"key":"k","op":{{operation}}}""");

        Assert.Equal(problem, ProblemOf(single));
        Assert.Equal(problem, $"{inBatch.GetProperty("status")} {inBatch.GetProperty("title")}");
        Assert.Equal(problem, ProblemOf(atomic));
        Assert.Contains(cause, single.Body, StringComparison.Ordinal);
        Assert.Contains(cause, atomic.Body, StringComparison.Ordinal);
        Assert.Equal(Before, await _plain.TextAsync());
        Assert.Equal(Before, await _atomic.TextAsync());
    }
}
