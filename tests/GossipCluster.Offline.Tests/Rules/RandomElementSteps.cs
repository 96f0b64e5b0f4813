using System.Text.Json.Nodes;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Tests.Rules;

/// <summary>Steps on an array of similar elements, so that a match often finds none or several, and two matches find the same.</summary>
internal sealed class RandomElementSteps(int seed)
{
    private readonly Random _random = new(seed);

    public Step Next(string key)
    {
        var document = new JsonObject { ["l"] = NextElements(count: 6) };
        if (_random.Next(15) == 0) return Step.Put(key, document);

        var edit = new JsonObject { ["default"] = new JsonObject { [string.Empty] = document } };
        for (var left = _random.Next(1, 4); left > 0; left--)
        {
            var part = OneOf("set", "replace", "increment", "append", "arrange", "arrange", "default", "remove", "remove", NextGuard());
            var pointer = OneOf("/l", "/l", "/l", "/l", "/m", $"/l/{NextToken()}/l");
            if (part is not ("append" or "arrange") && _random.Next(10) > 0) pointer += $"/{NextToken()}{OneOf("", "", "/n", "/id")}";

            // An element is never missing where a match finds it, so only a member can have a default.
            if (part == "default" && pointer.Split('/')[^1].StartsWith('~')) pointer += "/n";

            if (part is "remove" or "expect_missing" or "expect_present") (edit[part] ??= new JsonArray()).AsArray().Add(pointer);
            else (edit[part] ??= new JsonObject())[pointer] = ValueFor(part);
        }

        return Step.Edit(key, edit);
    }

    private string NextGuard() => OneOf("expect", "expect_missing", "expect_present");

    private JsonNode? ValueFor(string part) => part switch
    {
        "increment" => JsonNode.Parse(OneOf("1", "0.50", "1e-28", """{"by":-0.5,"at_least":0.5}""")),
        "append" => NextElements(_random.Next(1, 3)),
        "arrange" => new JsonArray([.. Enumerable.Range(0, _random.Next(1, 4)).Select(_ => NextEntry())]),
        _ => NextElement(),
    };

    private JsonObject NextEntry()
    {
        JsonObject entry = _random.Next(3) == 0 ? new() { ["insert"] = NextElement() } : new() { ["move"] = NextToken() };
        foreach (var anchor in (string[])["after", "before"])
        {
            if (_random.Next(2) == 0) entry[anchor] = _random.Next(4) == 0 ? null : NextToken();
        }

        return entry;
    }

    private string NextToken() =>
        "~=" + OneOf("""{"id":1}""", """{"id":2.0}""", "{}", "{}", "1", "\"~1~0#1\"", "null") + OneOf("", "", "", "#1", "#2");

    private JsonArray NextElements(int count) => [.. Enumerable.Range(0, count).Select(_ => NextElement())];

    private JsonNode? NextElement() =>
        JsonNode.Parse(OneOf("""{"id":1,"l":[1,{}]}""", """{"id":2,"n":99.5}""", """{"id":1}""", "1", "1.0", "\"/~#1\"", "null", "[1]"));

    private string OneOf(params string[] choices) => choices[_random.Next(choices.Length)];
}
