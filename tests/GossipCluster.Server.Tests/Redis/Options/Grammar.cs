namespace GossipCluster.Node.Tests.Redis.Options;

/// <summary>One command of a line in Grammars.txt. It makes valid and invalid calls.</summary>
internal sealed record Grammar(string Name, string Marks, string[] Required, string[][] Options)
{
    /// <summary>The keys, and the commands that create them. The key <c>none</c> is missing.</summary>
    public static readonly Dictionary<string, string[]> Keys = new(StringComparer.Ordinal)
    {
        ["none"] = [],
        ["string"] = ["SET string 10"],
        ["hash"] = ["HSET hash a 1 b x", "EXPIREAT hash 5500000000"],
        ["list"] = ["RPUSH list 2 1 5 1"],
        ["set"] = ["SADD set a"],
        ["zset"] = ["ZADD zset 1 a 2.5 b 3 c"],
        ["names"] = ["ZADD names 0 a 0 b 0 c"],
        ["places"] = ["GEOADD places 1 1.1 a 2 2.7 b 3.3 -1 c"],
        ["hll"] = ["PFADD hll a"],
        ["stream"] =
            ["XADD stream 1-1 a b", "XADD stream 3-5 a b", "XGROUP CREATE stream g 0", "XREADGROUP GROUP g a COUNT 1 STREAMS stream >"],
    };

    private static readonly Dictionary<string, string> Values = new(StringComparer.Ordinal)
    {
        ["text"] = "a b c 70000",
        ["int"] = "0 1 2 5 -1 -2",
        ["real"] = "1 2.5 -0.25 3",
        ["ttl"] = "70000 90000",
        ["time"] = "5000000000 6000000000000",
        ["bound"] = "-inf +inf 1 (1 (3 2.5",
        ["name"] = "- + [a (a [c",
        ["glob"] = "* a* [ab]",
        ["unit"] = "m KM km mi ft",
        ["with"] = "WITHDIST WITHHASH WITHCOORD",
        ["id"] = "0 1-1 3-5 7 9-* (1-1 - + $",
        ["group"] = "g g h",
        ["width"] = "u8 i5 i64 u64",
        ["offset"] = "0 3 #1",
    };

    // None is a short time to live, with which a key would expire during its comparison.
    private static readonly string[] OddWords =
    [
        "", " 1", "1 ", "(", "[", "x", "0", "-0", "-1", "+1", "01", "1.0", ".5", "5.", "1e2", "1e", "0x10", "0x1.8p1", "inf", "-inf", "nan",
        "1e400", "1e-400", "4294967296", "9223372036854775807", "9223372036854775808", "-9223372036854775808", "18446744073709551616",
    ];

    public static IReadOnlyList<Grammar> All { get; } = [.. Read()];

    public bool IsUnordered => Marks.Contains('~', StringComparison.Ordinal);

    public bool ComparesOnlyErrors => Marks.Contains('?', StringComparison.Ordinal);

    public bool Blocks => Marks.Contains('!', StringComparison.Ordinal);

    /// <summary>A call with up to three options, which may repeat or conflict, and with up to two mistakes.</summary>
    public string[] RandomCall(Random random)
    {
        var options = Options.Length == 0 ? [] : random.GetItems(Options, random.Next(4));
        var words = Fill(options.SelectMany(option => option), random);
        for (var mistakes = random.Next(3); mistakes > 0; mistakes--)
        {
            var place = random.Next(words.Count + 1);
            if (place == words.Count) words.Add(OneOf(OddWords, random));
            else if (random.Next(3) == 0) words.RemoveAt(place);
            else words[place] = OneOf(OddWords, random);
        }

        return [Name, .. words];
    }

    /// <summary>Calls that have each odd word in the place of each argument, except keys, texts and the names of options.</summary>
    public IEnumerable<string[]> OddCalls(Random random) =>
        from option in Options.Prepend([])
        from place in Required.Concat(option).Index().Skip(option.Length == 0 ? 0 : Required.Length)
        where !Keys.ContainsKey(place.Item) && place.Item != "text" && !char.IsUpper(place.Item[0])
        from odd in OddWords
        select Fill(option, random).Select((word, index) => index == place.Index ? odd : word).Prepend(Name).ToArray();

    private static IEnumerable<Grammar> Read()
    {
        using var reader = new StreamReader(typeof(Grammar).Assembly.GetManifestResourceStream("Grammars.txt")!);
        while (reader.ReadLine() is { } line)
        {
            if (line is "" or ['#', ..]) continue;

            var body = line.TrimStart('~', '?', '!');
            var parts = Array.ConvertAll(body.Split(" | "), part => part.Split(' '));
            foreach (var name in parts[0][0].Split('/')) yield return new Grammar(name, line[..^body.Length], parts[0][1..], parts[1..]);
        }
    }

    private static string OneOf(string[] words, Random random) => words[random.Next(words.Length)];

    private static string WordFor(string pattern, Random random)
    {
        var word = OneOf(pattern.Split('/'), random);
        if (Keys.ContainsKey(word)) return random.Next(4) == 0 ? OneOf(["none", "none", "string", "list"], random) : word;
        if (Values.TryGetValue(word, out var values)) return OneOf(values.Split(' '), random);
        return random.Next(10) == 0 ? word.ToLowerInvariant() : word;
    }

    private List<string> Fill(IEnumerable<string> options, Random random) =>
        [.. Required.Concat(options).Select(pattern => WordFor(pattern, random))];
}
