namespace GossipCluster.Extensions.Tests.Devices;

public sealed class OfflineAccessTests : EndpointTest
{
    private readonly List<string> _seen = [];

    [Fact]
    public async Task A_reader_gets_documents_and_its_changes_are_refused_whatever_a_rule_says()
    {
        await MapAsync();
        await AskNodeAsync("PUT", "documents/tea", """{"price":3.50}""");
        Access = OfflineAccess.Read.Refusing(Record);

        var upload = await SyncAsync(Upload(await RegisterAsync(), Sale, """[{"key":"tea","delete":true}]"""));

        Assert.Equal(["read-only", "read-only"], upload.Outcomes);
        Assert.Equal("""{"price":3.50}""", (await SyncAsync(Everything)).Json["ranges"]![0]!["documents"]![0]!["value"]!.ToJsonString());
    }

    [Fact]
    public async Task Each_rule_can_refuse_a_change_and_the_other_changes_are_applied()
    {
        await MapAsync();
        Access = OfflineAccess.Write.Refusing(Record).Refusing(async change =>
        {
            await Task.Yield();
            return change.Steps.Any(step => step.Kind == OfflineStepKind.Delete) ? $"Not on \"{change.Device}\"." : null;
        });

        var upload = await SyncAsync(Upload(await RegisterAsync(), Sale, """[{"key":"tea","delete":true}]""", Sale));

        Assert.Equal(["applied", "forbidden", "applied"], upload.Outcomes);
        Assert.Equal("Not on \"till\".", (string?)upload.Run["refused"]![0]!["message"]);
        Assert.Equal("""{"sold":2}""", await AskNodeAsync("GET", "documents/tea"));
    }

    [Fact]
    public async Task The_first_outcome_stays_if_the_rights_change_before_a_repeat()
    {
        await MapAsync();
        var mark = await RegisterAsync();

        await SyncAsync(Upload(mark, Sale));
        Access = OfflineAccess.Read;
        await SyncAsync(Upload(mark, Sale, Sale));
        Access = OfflineAccess.Write;

        Assert.Equal(["applied", "read-only"], (await SyncAsync(Upload(mark, Sale, Sale))).Outcomes);
        Assert.Equal("""{"sold":1}""", await AskNodeAsync("GET", "documents/tea"));
    }

    [Fact]
    public async Task A_rule_that_throws_refuses_nothing_and_frees_its_place()
    {
        await MapAsync(new OfflineEndpointOptions { OpenRequestsMax = 1 });
        var upload = Upload(await RegisterAsync(), Sale);
        Access = OfflineAccess.Write.Refusing(string? (_) => throw new TimeoutException());

        await Assert.ThrowsAsync<TimeoutException>(() => SyncAsync(upload));
        Access = OfflineAccess.Write;

        Assert.Equal(["applied"], (await SyncAsync(upload)).Outcomes);
    }

    [Fact]
    public async Task The_changes_before_one_whose_rule_throws_are_applied()
    {
        await MapAsync();
        Access = OfflineAccess.Write.Refusing(string? (change) => change.Steps[0].Key == "tea" ? null : throw new TimeoutException());

        var upload = await SyncAsync(Upload(await RegisterAsync(), Sale, Sale, """[{"key":"rice","delete":true}]""", Sale));

        Assert.Equal(["applied", "applied"], upload.Outcomes);
        Assert.Equal("""{"sold":2}""", await AskNodeAsync("GET", "documents/tea"));
    }

    [Theory]
    [InlineData("""{"increment":{"/N":1.5}}""", "64-bit integer")]
    [InlineData("""{"incr":{}}""", @"\bincr\b")]
    [InlineData("""{"set":{"N":1}}""", @"\bN\b.*JSON pointer")]
    [InlineData("""{"append":{"/L":"x"}}""", "an array of .* elements")]
    [InlineData("""{},"ttl":5""", "'ttl' is not allowed")]
    public async Task A_refusal_names_the_fault_with_and_without_a_rule(string op, string pattern)
    {
        await MapAsync();
        foreach (var (user, access) in new[] { ("ann", OfflineAccess.Write.Refusing(Record)), ("bob", OfflineAccess.Write) })
        {
            Access = access;

            var upload = await SyncAsync(Upload(await RegisterAsync(user), $$"""[{"key":"k","op":{{op}}}]"""), user);

            Assert.Matches(pattern, (string?)upload.Run["refused"]![0]!["message"]);
        }
    }

    [Fact]
    public async Task A_key_that_no_path_can_name_can_only_be_deleted()
    {
        await MapAsync();

        var upload = await SyncAsync(Upload(
            await RegisterAsync(), """[{"key":"x\u0000y","op":{"put":{}}}]""", """[{"key":"x\u0000y","op":{"default":{"":{}}}}]""",
            """[{"key":"x\u0000y","delete":true}]"""));

        Assert.Equal(["bad-key", "bad-key", "applied"], upload.Outcomes);
    }

    [Fact]
    public async Task Long_reasons_for_a_full_upload_do_not_block_it()
    {
        await MapAsync();
        Access = OfflineAccess.Write.Refusing(_ => "x" + string.Concat(Enumerable.Repeat("😀", 5000)));

        var upload = await SyncAsync(Upload(await RegisterAsync(), [.. Enumerable.Repeat(Sale, 1000)]));

        Assert.Equal(Enumerable.Repeat("forbidden", 500), upload.Outcomes);
    }

    [Slow]
    [Theory]
    [InlineData("""{"key":"new","op":{"put":{"a":1}},"if_none_match":"*"}""", """Create new {"a":1}""")]
    [InlineData("""{"key":"k","op":{"put":{"a":1}},"if_none_match":"1f"}""", """Replace k {"a":1}""")]
    [InlineData("""{"key":"k","op":{"set":{"":{"a":1}}}}""", """Replace k {"a":1}""")]
    [InlineData("""{"key":"k","op":{"patch":{"a":null}}}""", """Patch k {"a":null}""")]
    [InlineData("""{"key":"k","op":{"default":{"":{},"/b":2}}}""", "Create k {}; Default k/b 2")]
    [InlineData("""{"k\u0065y":"\u006b","op":{"s\u0065t":{"\/pric\u0065":1.50}},"delete":false}""", "Set k/price 1.50")]
    [InlineData("""{"key":"k","op":{"remove":["/a~1b"],"append":{"/t":[1]},"expect_missing":["/x"]}}""", "Remove k/a~1b; Append k/t [1]")]
    [InlineData("""{"key":"k","op":{"increment":{"/a":-1,"/b":{"at_least":0,"by":2}}}}""", "Increment k/a -1; Increment k/b 2")]
    [InlineData("""{"key":"k","op":null,"delete":true},{"key":"other","delete":true}""", "Delete k; Delete other")]
    public async Task A_rule_sees_each_step_that_the_node_applies(string operations, string steps)
    {
        await MapAsync();
        await AskNodeAsync("PUT", "documents/k", "{}");
        Access = OfflineAccess.Write.Refusing(Record);

        var upload = await SyncAsync(Upload(await RegisterAsync(), $"[{operations}]"));

        Assert.Equal([steps], _seen);
        Assert.Equal(["applied"], upload.Outcomes);
    }

    [Fact]
    public async Task A_creation_changes_no_existing_document_and_an_edit_creates_none()
    {
        await MapAsync();
        await AskNodeAsync("PUT", "documents/k", "{}");

        var upload = await SyncAsync(Upload(
            await RegisterAsync(), """[{"key":"k","op":{"default":{"":{"price":0}}}}]""", """[{"key":"new","op":{}}]""",
            """[{"key":"new","op":{"default":{"/price":0}},"if_none_match":"*"}]"""));

        Assert.Equal(["applied", "not-found", "not-found"], upload.Outcomes);
        Assert.Equal("{}", await AskNodeAsync("GET", "documents/k"));
    }

    [Theory]
    [InlineData("""[{"key":"a","key":"tea","delete":true}]""")]
    [InlineData("""[{"key":"tea","op":{"set":{"/sold":9},"s\u0065t":{}}}]""")]
    [InlineData("""[{"key":"tea","op":{},"Delete":true}]""")]
    [InlineData("""[{"key":"tea","op":{},"delete":true}]""")]
    [InlineData("""[{"key":"tea","op":{},"ttl":1}]""")]
    [InlineData("""[{"key":"tea","op":{"put":{}},"replace":true}]""")]
    [InlineData("""[{"key":"tea","op":{"multiply":{"/sold":2}}}]""")]
    [InlineData("""[{"key":"tea","op":{"increment":{"/sold":1.5}}}]""")]
    [InlineData("""[{"key":"tea","op":{"increment":{"/sold":{"by":1,"times":9}}}}]""")]
    [InlineData("""[{"key":"tea","op":{"set":{"sold":9}}}]""")]
    [InlineData("""[{"key":"tea","op":{"set":{"/note":"\ud800"}}}]""")]
    [InlineData("""[{"key":"tea","op":{"append":{"/t":1}}}]""")]
    [InlineData("""[{"key":"tea","op":{"put":[]}}]""")]
    [InlineData("""[{"key":null,"delete":true}]""")]
    [InlineData("""[{"delete":true}]""")]
    [InlineData("7")]
    public async Task A_change_that_is_unknown_or_ambiguous_reaches_no_rule_and_blocks_no_other(string operations)
    {
        await MapAsync();
        Access = OfflineAccess.Write.Refusing(Record);

        var upload = await SyncAsync(Upload(await RegisterAsync(), Sale, operations, Sale));

        Assert.Equal(["applied", "bad-operation", "applied"], upload.Outcomes);
        Assert.Equal(2, _seen.Count);
        Assert.Equal("""{"sold":2}""", await AskNodeAsync("GET", "documents/tea"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_change_beyond_a_limit_is_refused_by_itself(bool hasRule)
    {
        await MapAsync();
        if (hasRule) Access = OfflineAccess.Write.Refusing(Record);
        var many = "[{\"key\":\"k\",\"op\":{\"remove\":[" + string.Join(',', Enumerable.Repeat("\"/a\"", 100_001)) + "]}}]";

        var upload = await SyncAsync(Upload(await RegisterAsync(), Nested(32), Nested(33), Nested(100_000), many, Sale));

        Assert.Equal(["applied", "too-deep", "too-deep", "operation-too-large", "applied"], upload.Outcomes);
        Assert.Equal(hasRule ? 2 : 0, _seen.Count);

        static string Nested(int levels) =>
            "[{\"key\":\"k\",\"op\":{\"default\":{\"\":{\"a\":" + new string('[', levels - 1) + new string(']', levels - 1) + "}}}}]";
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("/box", true)]
    [InlineData("/box/price", true)]
    [InlineData("/BOX/Price/net", true)]
    [InlineData("/box/prices", false)]
    [InlineData("/bo", false)]
    [InlineData("/box~1price", false)]
    public void A_step_touches_what_is_at_inside_or_around_its_path(string path, bool touches)
    {
        var step = new OfflineStep { Key = "k", Kind = OfflineStepKind.Set, Path = path };

        Assert.Equal(touches, step.Touches("/box/price"));
        Assert.Throws<ArgumentException>(() => step.Touches("box"));
    }

    private string? Record(OfflineChange change)
    {
        _seen.Add(string.Join("; ", change.Steps.Select(step => $"{step} {step.Value}".TrimEnd())));
        return null;
    }
}
