using System.Globalization;

namespace GossipCluster.Cli.Bench;

/// <summary>An operation that the load generator can send.</summary>
/// <param name="Name">As in --mix.</param>
/// <param name="Weight">How often it is sent, relative to the others.</param>
/// <param name="Method">POST writes, GET reads, DELETE deletes.</param>
/// <param name="Body">The JSON of a write. <c>$</c> stands for an element or text.</param>
internal sealed record BenchOperation(string Name, int Weight, HttpMethod Method, string? Body)
{
    private const int WeightMax = 1_000_000;
    private static readonly BenchOperation Read = new("read", 20, HttpMethod.Get, null);
    private static readonly BenchOperation Delete = new("delete", 0, HttpMethod.Delete, null);

    /// <summary>The operations of each bucket type, with the weights that they have without --mix.</summary>
    public static IReadOnlyDictionary<string, BenchOperation[]> ByType { get; } = new Dictionary<string, BenchOperation[]>(StringComparer.Ordinal)
    {
        ["counters"] = [Write("increment", 80, """{"increment":1}"""), Write("decrement", 0, """{"decrement":1}"""), Read, Delete],
        ["sets"] = [Write("add", 80, """{"add":"$"}"""), Write("remove", 0, """{"remove":"$"}"""), Read, Delete],
        ["gsets"] = [Write("add", 80, """{"add":"$"}"""), Read, Delete],
        ["hlls"] = [Write("add", 80, """{"add":"$"}"""), Read, Delete],
        ["limits"] = [Write("decrement", 80, """{"initial":1000000000,"decrement":1}"""), Write("increment", 0, """{"increment":1}"""), Read, Delete],
        ["maps"] =
        [
            Write("increment", 20, """{"update":{"visits_counter":{"increment":1}}}"""),
            Write("add", 20, """{"update":{"tags_set":{"add":"$"}}}"""),
            Write("assign", 20, """{"update":{"name_register":"$"}}"""),
            Write("enable", 20, """{"update":{"seen_flag":"enable"}}"""),
            Read,
            Delete,
        ],
        ["registers"] = [Write("assign", 80, """{"assign":"$"}"""), Read, Delete],
        ["flags"] = [Write("enable", 40, "\"enable\""), Write("disable", 40, "\"disable\""), Read, Delete],
    };

    /// <summary>Reads a mix as <c>increment=80,read=20</c>. A name alone has the weight 1.</summary>
    /// <exception cref="CommandException">The bucket type has no such operation, or a weight is not a number.</exception>
    public static IReadOnlyList<BenchOperation> ParseMix(string type, string? text)
    {
        var known = ByType[type];
        var mix = text is null ? known : text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(Parse).ToArray();
        if (mix.DistinctBy(operation => operation.Name, StringComparer.Ordinal).Count() < mix.Length) throw Wrong("--mix names an operation twice.");
        mix = [.. mix.Where(operation => operation.Weight > 0)];
        return mix.Length > 0 ? mix : throw Wrong("--mix names no operation with a weight above 0.");

        BenchOperation Parse(string part)
        {
            var words = part.Split('=', 2, StringSplitOptions.TrimEntries);
            var operation = Array.Find(known, operation => operation.Name == words[0])
                ?? throw Wrong($"'{words[0]}' in --mix is not an operation of {type}. Choose from {string.Join(", ", known.Select(operation => operation.Name))}.");
            var weight = 1;
            return words.Length == 1 || (int.TryParse(words[1], NumberStyles.None, CultureInfo.InvariantCulture, out weight) && weight <= WeightMax)
                ? operation with { Weight = weight }
                : throw Wrong($"'{words[1]}' in --mix is not a weight. Write whole numbers up to {WeightMax}, as in increment=80,read=20.");
        }
    }

    /// <summary>Whether an outcome is a success. To read or delete a missing key is one.</summary>
    /// <param name="outcome">A status, or what else <see cref="OperationStatistics"/> counts.</param>
    public bool IsSuccess(string outcome) => outcome is "200" or "201" or "204" || (outcome == "404" && Method != HttpMethod.Post);

    private static BenchOperation Write(string name, int weight, string body) => new(name, weight, HttpMethod.Post, body);

    private static CommandException Wrong(string sentence) => new(sentence, ExitCode.Usage);
}
