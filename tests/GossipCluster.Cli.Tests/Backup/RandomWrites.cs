using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>Bucket types, properties and data of every kind, through HTTP and Redis. The same seed makes the same writes.</summary>
internal sealed class RandomWrites(ClusterNode node, int seed, CancellationToken cancel)
{
    public static readonly string[] Buckets = ["b", "..", "a/b %2F\u00fc\n"];

    private const int DepthMax = 32;

    private static readonly string[] Texts = ["a", "base64", "x_map", " ", "\"\\", "\0\u001b[2J\r\n", "\U0001F600\u2028", ".", "1"];
    private static readonly string[] Words = ["a", "b", "", "\u00ff\0", "base64:YQ", "value_map", "\r\n", "7"];

    // Far from an overflow, which depends on the node that adds.
    private static readonly long[] Amounts = [0, 1, -7, (1L << 53) + 1, -(1L << 59)];
    private static readonly string[] Scores = ["0", "-0", "0.1", "-2.5", "1e300", "5e-324", "inf", "-inf"];

    private readonly Random _random = new(seed);

    /// <summary>Creates two bucket types for each data type, of which one has a time to live.</summary>
    public async Task CreateTypesAsync()
    {
        // The refusal lists the data types, so a new one cannot be missed here.
        var names = (await Assert.ThrowsAnyAsync<GossipClusterException>(() => PutAsync("/types/none", []))).Sentence;
        foreach (var datatype in names[names.IndexOf("counter", StringComparison.Ordinal)..].TrimEnd('.').Split([", ", " or "], default))
        {
            await PutAsync($"/types/my%2F{datatype}", new() { ["datatype"] = datatype, ["n_val"] = Pick(1, 2, 3) });
            await PutAsync($"/types/brief-{datatype}", new() { ["datatype"] = datatype, ["ttl"] = Pick(0, 7200) });
        }
    }

    /// <summary>Changes the properties of every type, and of some buckets before or after that.</summary>
    public async Task ChangePropertiesAsync()
    {
        foreach (var (type, datatype) in await TypesAsync())
        {
            var path = $"/types/{Uri.EscapeDataString(type)}";
            var before = (await node.Client.JsonAsync(HttpMethod.Get, $"{path}/props", cancel: cancel)).GetProperty("props");
            await ChangeBucketAsync(path, Buckets[1], datatype == "hll" ? 12 : null);
            var props = Quorums();
            (props["priority"], props["retry_window"]) = (Pick(0, 1, 3), Pick(60, 600));
            props["retired"] = type != "redis" && Pick(false, false, true);
            if (before.TryGetProperty("ttl", out _)) props["ttl"] = Pick(0, 86_400);
            if (datatype != "limit" && before.TryGetProperty("evict", out var evict)) props["evict"] = !evict.GetBoolean();
            if (datatype == "hll") props["hll_precision"] = 10;
            if (datatype is "set" or "register") props["decide"] = "all";
            if (datatype == "document") props["indexes"] = new JsonArray("/count", "$key");
            if (type == "redis") props["multi"] = "one-key";
            await PutAsync($"{path}/props", props);
            await ChangeBucketAsync(path, Buckets[2], datatype == "hll" ? 8 : null);
        }
    }

    /// <summary>Writes or deletes some keys of every type, each once, and runs Redis commands. The node may refuse some of them.</summary>
    public async Task WriteAsync()
    {
        var batch = new JsonArray();
        foreach (var (type, datatype) in (await TypesAsync()).Where(type => type.Name != "redis"))
        {
            foreach (var (bucket, key) in Enumerable.Range(0, 12).Select(_ => (Pick(Buckets), Pick(Texts[..6]))).Distinct())
            {
                var entry = new JsonObject { ["type"] = type, ["bucket"] = bucket, ["key"] = key };
                if (_random.Next(8) == 0) entry["delete"] = true;
                else entry["op"] = OperationOf(datatype, depth: 0);
                if (Pick(true, false)) entry["ttl"] = Pick(0, 3600, 315_360_000);
                batch.Add(entry);
            }
        }

        var statuses = await SendAsync(batch);
        Assert.True(statuses.Count(status => status < 400) > statuses.Length / 3, $"Too many refusals: {string.Join(' ', statuses)}");
        using var redis = await RedisClient.ConnectAsync(node.RedisPort);
        await Eventually.EqualAsync("+OK", _ => redis.RunAsync("SET ready 1"), redis.Patience, cancel);
        foreach (var database in (int[])[0, 15])
        {
            await redis.RunAsync(string.Join("; ", Enumerable.Range(0, 80).Select(_ => RedisCommand()).Prepend($"SELECT {database}")));
        }
    }

    /// <summary>Writes values that are too large or too deep for one operation.</summary>
    public async Task WriteLargeAsync()
    {
        JsonNode deep = new JsonObject { ["update"] = new JsonObject { ["n_counter"] = long.MaxValue } };
        for (var depth = 1; depth < DepthMax; depth++) deep = Update([("m_map", deep)]);
        await WriteAsync("maps", "deep", deep);
        await WriteAsync("counters", "least", long.MinValue);
        await WriteAsync("registers", "escaped", new JsonObject { ["assign"] = new string('\u0001', 1 << 20) });
        for (var part = 0; part < 3; part++)
        {
            await WriteAsync("brief-list", "long", new JsonObject { ["append"] = Many(900, () => Text()) });
            await WriteAsync("maps", "wide", Update(Enumerable.Range(50 * part, 50).Select(field => ($"f{field}_set", AddNumbers()))));
        }

        static JsonNode AddNumbers() => JsonSerializer.SerializeToNode(new { add_all = Enumerable.Range(0, 700).Select(n => $"{n:x}") })!;
    }

    private static JsonObject Update(IEnumerable<(string Name, JsonNode Operation)> fields)
    {
        var update = new JsonObject();
        foreach (var (name, operation) in fields) update[name] = operation;
        return new JsonObject { ["update"] = update };
    }

    private JsonNode OperationOf(string datatype, int depth) => datatype switch
    {
        "counter" => Pick(Amounts),
        "limit" => new JsonObject { ["initial"] = Pick(0, 10, 1L << 61), ["increment"] = Pick(0, 5, -3, -10, -(1L << 60)) },
        "set" when _random.Next(5) == 0 => new JsonObject { ["remove"] = Text() },
        "set" or "gset" or "hll" => new JsonObject { ["add_all"] = Many(_random.Next(4), () => Text()) },
        "list" => new JsonObject { [Pick("append", "prepend")] = Many(_random.Next(4), Bytes) },
        "sortedset" => new JsonObject { ["add_all"] = Many(_random.Next(4), () => new JsonArray(Bytes(), Pick(Scores))) },
        "register" => Bytes(),
        "flag" => Pick("enable", "disable"),
        "map" => Update([.. Enumerable.Range(0, _random.Next(5 - depth)).Select(_ => Field(depth))]),
        "document" => Pick(true, false) ? new JsonObject { [Pick("put", "patch")] = Document(depth) } : Additions(),
        _ => throw new NotSupportedException($"Add the data type {datatype} here, so that its backup is tested."),
    };

    private JsonObject Document(int depth)
    {
        var document = new JsonObject();
        for (var left = _random.Next(4 - depth); left > 0; left--)
            document[Text()] = Pick<JsonNode?>(null, true, 2.50m, Text(), Many(_random.Next(3), Bytes), Document(depth + 1));
        return document;
    }

    private JsonObject Additions() => new()
    {
        ["default"] = new JsonObject { [""] = new JsonObject() },
        ["increment"] = new JsonObject { ["/count"] = Pick(Amounts) },
        ["append"] = new JsonObject { ["/lines"] = Many(2, Bytes) },
    };

    private (string Name, JsonNode Operation) Field(int depth)
    {
        var datatype = Pick("counter", "set", "register", "flag", "map", "map");
        return ($"{Pick(Texts)}_{datatype}", OperationOf(datatype, depth + 1));
    }

    private string RedisCommand()
    {
        var (key, word, other, amount) = (Pick(Words), Pick(Words), Pick(Words), Pick("0.5", "-2.25", "1024"));
        var any = Pick("", "h", "l", "s", "z", "p") + key;
        return Pick(
            $"SET {any} {word}", $"APPEND {key} {word}", $"INCRBY {key} {Pick(Amounts)}", $"INCRBYFLOAT {key} {amount}",
            $"SETBIT {key} {Pick(0, 6, 9000)} {Pick(0, 1)}", $"BITFIELD {key} INCRBY u16 4090 999",
            $"HSET h{key} {word} {other}", $"HINCRBY h{key} {word} 3", $"HINCRBYFLOAT h{key} {word} {amount}", $"HDEL h{key} {word}",
            $"RPUSH l{key} {word} {other}", $"LPUSH l{key} {word}", $"LPOP l{key}", $"SADD s{key} {word} {other}", $"SREM s{key} {word}",
            $"ZADD z{key} {Pick(Scores)} {word}", $"ZINCRBY z{key} {amount} n{word}", $"ZREM z{key} {word}", $"PFADD p{key} {word}",
            $"PFADD p{key}", $"DEL {any}", $"EXPIRE {any} {Pick(3600, 86_400)}", $"PERSIST {any}", $"PEXPIREAT {any} 1");
    }

    private JsonObject Quorums() => new()
    {
        ["r"] = Pick("one", "quorum", "all"),
        ["w"] = Pick("one", "quorum", "all", "default"),
        ["dw"] = Pick(0, 1),
        ["notfound_ok"] = Pick(true, false),
        ["basic_quorum"] = Pick(true, false),
    };

    private Task ChangeBucketAsync(string typePath, string bucket, int? precision)
    {
        var props = Quorums();
        if (precision is not null) props["hll_precision"] = precision;
        return PutAsync($"{typePath}/buckets/{Uri.EscapeDataString(bucket)}/props", props);
    }

    private async Task WriteAsync(string type, string key, JsonNode operation) =>
        Assert.Equal(204, (await SendAsync([new JsonObject { ["type"] = type, ["bucket"] = "b", ["key"] = key, ["op"] = operation }]))[0]);

    private async Task<int[]> SendAsync(JsonArray operations)
    {
        var body = new JsonObject { ["operations"] = operations }.ToJsonString(new JsonSerializerOptions { MaxDepth = 128 });
        var results = (await node.Client.JsonAsync(HttpMethod.Post, "/batch", body, cancel)).GetProperty("results");
        return [.. results.EnumerateArray().Select(result => result.GetProperty("status").GetInt32())];
    }

    private async Task<(string Name, string Datatype)[]> TypesAsync() =>
    [
        .. (await node.Client.JsonAsync(HttpMethod.Get, "/types", cancel: cancel)).GetProperty("types").EnumerateArray()
            .Select(type => (type.TextOf("name"), type.TextOf("datatype"))).Order(),
    ];

    private Task<JsonElement> PutAsync(string path, JsonObject props) =>
        node.Client.JsonAsync(HttpMethod.Put, path, new JsonObject { ["props"] = props }.ToJsonString(), cancel);

    private string Text() => Pick(true, true, true, false) ? Pick(Texts) : Pick("", $"{_random.Next()}");

    private JsonNode Bytes() => Pick(true, false) ? Text() : new JsonObject { ["base64"] = Pick("/w==", "AMCA", "7aCA") };

    private static JsonArray Many(int count, Func<JsonNode> next) => [.. Enumerable.Range(0, count).Select(_ => next())];

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];
}
