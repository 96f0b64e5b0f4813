using System.Collections.Immutable;
using System.Globalization;
using GossipCluster.Client;

namespace GossipCluster.Commands.Data;

/// <summary>The data types, and the commands that change them.</summary>
internal static class DataTypes
{
    private static readonly CommandArgument By = new("--by", "The amount; may be negative. [default: 1]", ArgumentKind.Number);
    private static readonly CommandArgument Fields = new("FIELD", "For maps: the fields, such as visits, or address/street for a field of the inner map address.") { IsRepeated = true };
    private static readonly CommandArgument Elements = Values("ELEMENT", "The element to add.");
    private static readonly CommandArgument Members = Values("MEMBER", "MEMBER=SCORE, such as ann=1.5 or bob=-inf.");

    /// <summary>The data types of the bucket types that a node creates with their first write. It does not list them before.</summary>
    public static ImmutableDictionary<string, string> Offered { get; } =
        ImmutableDictionary<string, string>.Empty.Add("lists", "list").Add("sortedsets", "sortedset").Add("documents", "document");

    /// <summary>The commands that change data.</summary>
    public static ImmutableArray<ChangeVerb> Verbs { get; } =
    [
        new(
            "inc",
            "Increments a counter, a limit, or counters in a map. "
            + "A negative amount takes stock from a limit, and fails if less than that amount is available.",
            ["counter", "limit"], Fields, (run, _) => Operation.Increment(run.NumberOf(By) ?? 1)) { Options = [By] },
        new(
            "add", "Adds elements to a set, a grow-only set, a HyperLogLog, or sets in a map.",
            ["set", "gset", "hll"], Values("ELEMENT", "The element to add. For a set in a map: FIELD=ELEMENT."), (_, elements) => Operation.Add(elements)),
        new(
            "append", "Adds elements at the end of a list.",
            ["list"], Elements, (_, elements) => Operation.List().Append(elements)) { ChangesMaps = false },
        new(
            "prepend", "Adds elements at the start of a list, in the given order.",
            ["list"], Elements, (_, elements) => Operation.List().Prepend(elements)) { ChangesMaps = false },
        new(
            "score", "Adds members to a sorted set, or sets their scores.",
            ["sortedset"], Members, (_, pairs) => Scores(pairs)) { ChangesMaps = false },
        new(
            "remove", "Removes elements from a set, a list or a sorted set, or fields from a map. "
                + "Elements that other clients add at the same time stay. Exit code 5: none of them exists.",
            ["set", "list", "sortedset"],
            Values("ELEMENT", "The element to remove. For a set in a map: FIELD=ELEMENT. To remove a whole field of a map: FIELD."),
            (_, elements) => Operation.Remove(elements)) { IsRemoval = true },
        new(
            "set", "Sets the text of a register, or of registers in a map.",
            ["register"], Values("TEXT", "The text. For registers in a map: FIELD=TEXT, once for each field."), (_, texts) => Operation.Assign(string.Join(' ', texts))),
        new("enable", "Enables a flag, or flags in a map.", ["flag"], Fields, (_, _) => Operation.Enable),
        new(
            "disable", "Disables a flag, or flags in a map. If another client enables a flag at the same time, it stays enabled. Exit code 5: the key does not exist.",
            ["flag"], Fields, (_, _) => Operation.Disable) { IsRemoval = true },
        .. DocumentVerbs.All,
    ];

    /// <summary>The names of all data types. A map has no commands of its own: those of its fields change it.</summary>
    public static ImmutableArray<string> Names { get; } = [.. Verbs.SelectMany(verb => verb.Types).Distinct(StringComparer.Ordinal), "map"];

    private static SortedSetOperation Scores(IEnumerable<string> pairs)
    {
        var change = Operation.SortedSet();
        foreach (var pair in pairs)
        {
            // The member may contain '='.
            var split = pair.LastIndexOf('=');
            if (split < 0 || ScoreOf(pair[(split + 1)..]) is not { } score)
                throw new CommandException($"'{pair}' has no valid score. Write MEMBER=SCORE, such as ann=1.5.", ExitCode.Usage);
            change.Add(pair[..split], score);
        }

        return change;
    }

    private static double? ScoreOf(string text) => text switch
    {
        "inf" or "+inf" => double.PositiveInfinity,
        "-inf" => double.NegativeInfinity,
        _ => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var real) && double.IsFinite(real) ? real : null,
    };

    private static CommandArgument Values(string name, string description) => new(name, description) { IsRepeated = true, IsRequired = true };
}

/// <summary>A command that changes data.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Description">What it does.</param>
/// <param name="Types">The data types that it changes. The first one is also the type of the fields that it changes in maps.</param>
/// <param name="Values">Its last argument: fields if it is optional, otherwise values.</param>
/// <param name="Operation">Makes the operation on a key or field from all values that were given for it.</param>
internal sealed record ChangeVerb(string Name, string Description, ImmutableArray<string> Types, CommandArgument Values, Func<CommandRun, IEnumerable<string>, Operation> Operation)
{
    /// <summary>Whether it takes something away. It then reads first, and removes only what it has read.</summary>
    public bool IsRemoval { get; init; }

    /// <summary>False if its data types cannot be fields of maps.</summary>
    public bool ChangesMaps { get; init; } = true;

    /// <summary>Options that only this command has.</summary>
    public ImmutableArray<CommandArgument> Options { get; init; } = [];
}
