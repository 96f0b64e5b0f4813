using System.Text;
using System.Text.Json;
using GossipCluster.Node.Tests.Redis;

namespace GossipCluster.Node.Tests.Http.Data.Types;

/// <summary>Documents behave as the standards for JSON say.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class DocumentJsonTests(RedisNode node)
{
    // RFC 6901, section 5.
    private const string Pointed = """{"foo":["bar","baz"],"":0,"a/b":1,"c%d":2,"e^f":3,"g|h":4,"i\\j":5,"k\"l":6," ":7,"m~n":8}""";

    private static readonly string[] Literals =
    [
        "null", "true", "false", "0", "-0", "1.50", "1e3", "1E+400", "-1.0e-999", "9223372036854775807", "-9223372036854775809",
        "123456789012345678901234567890.000000000000000000001",
    ];

    private static readonly string[] Letters =
        ["a", "b", "/", "~", "\"", "\\", "\0", "\n", "\u001f", "\u007f", "ü", "\u2028", "\uffff", "😀", "{}", "[", "_map", " "];

    private readonly DocumentRequests _document = new(node.Node.Url);

    /// <summary>RFC 7396, sections 1 and 3 and appendix A. Only objects are documents, so each also runs as a member.</summary>
    [Theory]
    [InlineData("""{"a":"b","c":{"d":"e","f":"g"}}""", """{"a":"z","c":{"f":null}}""", """{"a":"z","c":{"d":"e"}}""")]
    [InlineData(
        """
        {"title":"Goodbye!","author":{"givenName":"John","familyName":"Doe"},"tags":["example","sample"],"content":"This will be unchanged"}
        """,
        """{"title":"Hello!","phoneNumber":"+01-123-456-7890","author":{"familyName":null},"tags":["example"]}""",
        """
        {"title":"Hello!","author":{"givenName":"John"},"tags":["example"],"content":"This will be unchanged",
         "phoneNumber":"+01-123-456-7890"}
        """)]
    [InlineData("""{"a":"b"}""", """{"a":"c"}""", """{"a":"c"}""")]
    [InlineData("""{"a":"b"}""", """{"b":"c"}""", """{"a":"b","b":"c"}""")]
    [InlineData("""{"a":"b"}""", """{"a":null}""", "{}")]
    [InlineData("""{"a":"b","b":"c"}""", """{"a":null}""", """{"b":"c"}""")]
    [InlineData("""{"a":["b"]}""", """{"a":"c"}""", """{"a":"c"}""")]
    [InlineData("""{"a":"c"}""", """{"a":["b"]}""", """{"a":["b"]}""")]
    [InlineData("""{"a":{"b":"c"}}""", """{"a":{"b":"d","c":null}}""", """{"a":{"b":"d"}}""")]
    [InlineData("""{"a":[{"b":"c"}]}""", """{"a":[1]}""", """{"a":[1]}""")]
    [InlineData("""["a","b"]""", """["c","d"]""", """["c","d"]""")]
    [InlineData("""{"a":"b"}""", """["c"]""", """["c"]""")]
    [InlineData("""{"a":"foo"}""", "null", "null")]
    [InlineData("""{"a":"foo"}""", "\"bar\"", "\"bar\"")]
    [InlineData("""{"e":null}""", """{"a":1}""", """{"e":null,"a":1}""")]
    [InlineData("[1,2]", """{"a":"b","c":null}""", """{"a":"b"}""")]
    [InlineData("{}", """{"a":{"bb":{"ccc":null}}}""", """{"a":{"bb":{}}}""")]
    public async Task The_examples_of_merge_patches_hold(string original, string patch, string result)
    {
        await _document.PutAsync($$"""{"m":{{original}}}""");
        await _document.PatchAsync($$"""{"m":{{patch}}}""");
        Assert.Equal(Normal(patch == "null" ? "{}" : $$"""{"m":{{result}}}"""), Normal(await _document.TextAsync()));

        Assert.Equal(original[0] == '{' ? 204 : 400, (await _document.PutAsync(original)).Status);
        Assert.Equal(patch[0] == '{' ? 204 : 400, (await _document.PatchAsync(patch)).Status);
        if (original[0] == '{' && patch[0] == '{') Assert.Equal(Normal(result), Normal(await _document.TextAsync()));
    }

    [Theory]
    [InlineData("", Pointed)]
    [InlineData("/foo", """["bar","baz"]""")]
    [InlineData("/foo/0", "\"bar\"")]
    [InlineData("/", "0")]
    [InlineData("/a~1b", "1")]
    [InlineData("/c%d", "2")]
    [InlineData("/e^f", "3")]
    [InlineData("/g|h", "4")]
    [InlineData("/i\\\\j", "5")]
    [InlineData("/k\\\"l", "6")]
    [InlineData("/ ", "7")]
    [InlineData("/m~0n", "8")]
    public async Task The_examples_of_pointers_hold(string place, string value)
    {
        await _document.PutAsync(Pointed);

        Assert.Equal(204, (await _document.EditAsync($$"""{"expect":{"{{place}}":{{value}} } }""")).Status);
        Assert.Equal(412, (await _document.EditAsync($$"""{"expect":{"{{place}}":{} } }""")).Status);

        // An element of an array cannot be changed by itself.
        var isElement = place == "/foo/0";
        Assert.Equal(isElement ? 409 : 204, (await _document.EditAsync($$"""{"set":{"{{place}}":{} } }""")).Status);
        var expected = isElement ? Pointed : Pointed.Replace(value, "{}", StringComparison.Ordinal);
        Assert.Equal(Normal(expected), Normal(await _document.TextAsync()));
    }

    [Fact]
    public async Task An_escape_in_a_pointer_is_decoded_once()
    {
        await _document.PutAsync("{}");

        await _document.EditAsync("""{"set":{"/~01":1,"\/\u007e1":2}}""");

        Assert.Equal("""{"/":2,"~1":1}""", await _document.TextAsync());
    }

    [Fact]
    public async Task Generated_JSON_comes_back_equal_and_its_tag_does_not_depend_on_escapes()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var json = ObjectOf(new Random(seed), depth: 4);

            await _document.PutAsync(json);
            var read = await _document.ReadAsync();

            Assert.Equal((seed, Normal(json)), (seed, Normal(read.Body)));
            var escaped = JsonSerializer.Serialize(JsonElement.Parse(json));
            var again = await _document.WriteAsync("PUT", "documents/k?returnbody=true", escaped);
            Assert.Equal((seed, read.Body, read.Header("ETag")), (seed, again.Body, again.Header("ETag")));
        }
    }

    private static string Normal(string json) => Normal(JsonElement.Parse(json));

    /// <summary>Only the order of members, spaces and escapes are made equal. Numbers keep their text.</summary>
    private static string Normal(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => $"{{{string.Join(',', json.EnumerateObject().Select(Normal).Order(StringComparer.Ordinal))}}}",
        JsonValueKind.Array => $"[{string.Join(',', json.EnumerateArray().Select(Normal))}]",
        _ => JsonSerializer.Serialize(json),
    };

    private static string Normal(JsonProperty member) => $"{JsonSerializer.Serialize(member.Name)}:{Normal(member.Value)}";

    private static string ObjectOf(Random random, int depth)
    {
        var names = Enumerable.Range(0, random.Next(6)).Select(_ => TextOf(random)).Distinct(StringComparer.Ordinal);
        return $"{{{string.Join(",\n", names.Select(name => $"{Quote(random, name)} : {ValueOf(random, depth - 1)}"))}}}";
    }

    private static string ValueOf(Random random, int depth) => random.Next(depth == 0 ? 2 : 4) switch
    {
        0 => Literals[random.Next(Literals.Length)],
        1 => Quote(random, TextOf(random)),
        2 => $"[ {string.Join(" ,", Enumerable.Range(0, random.Next(4)).Select(_ => ValueOf(random, depth - 1)))}]",
        _ => ObjectOf(random, depth),
    };

    private static string TextOf(Random random) => string.Concat(random.GetItems(Letters, random.Next(4)));

    private static string Quote(Random random, string text)
    {
        var json = new StringBuilder("\"");
        foreach (var rune in text.EnumerateRunes())
        {
            var letter = rune.ToString();
            if (rune.Value < ' ' || random.Next(3) == 0) json.AppendJoin(string.Empty, letter.Select(unit => $"\\u{(int)unit:X4}"));
            else json.Append(letter is "\"" or "\\" or "/" ? $"\\{letter}" : letter);
        }

        return json.Append('"').ToString();
    }
}
