using System.Text.Json.Nodes;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Tests.Rules;

/// <summary>Steps on few names, so that they often meet members of the wrong kind, and each other.</summary>
internal sealed class RandomSteps(int seed)
{
    private readonly Random _random = new(seed);

    /// <summary>Whether some numbers are at the end of the range of 64 bits.</summary>
    public bool Overflows { get; init; }

    public Step Next(string key) => _random.Next(14) switch
    {
        0 => Step.Delete(key),
        1 => Step.Create(key, NextObject()),
        2 => Step.Put(key, NextObject()),
        _ => Step.Edit(key, NextEdit()),
    };

    private JsonObject NextEdit()
    {
        JsonObject edit = [];
        if (_random.Next(3) == 0) edit["default"] = new JsonObject { [string.Empty] = NextObject() };
        for (var left = _random.Next(1, 3); left > 0; left--)
        {
            var part = OneOf("set", "set", "increment", "increment", "append", "default", "remove", "expect", "expect_missing");
            var pointer = OneOf("", "", "", "/a", "/") + OneOf("/a", "/", "/é~1~01");
            if (part is "remove" or "expect_missing") edit[part] = new JsonArray(pointer);
            else (edit[part] ??= new JsonObject())[pointer] = ValueFor(part);
        }

        return edit;
    }

    private JsonNode? ValueFor(string part) => part switch
    {
        "increment" => JsonNode.Parse(OneOf("1", "-2", "0", "0.25", """{"by":-1,"at_least":0}""")),
        "append" => new JsonArray(NextValue()),
        _ => NextValue(),
    };

    private JsonNode? NextValue() => _random.Next(4) == 0
        ? NextObject()
        : JsonNode.Parse(OneOf("null", "1", "-0", "1.0", "1e0", "\"1\"", "true", "[]", "[{}]", Overflows ? "9223372036854775807" : "2"));

    private JsonObject NextObject()
    {
        JsonObject members = [];
        for (var left = _random.Next(3); left > 0; left--) members[OneOf("a", "A", "", "é/~1")] = NextValue();
        return members;
    }

    private string OneOf(params string[] choices) => choices[_random.Next(choices.Length)];
}
