using System.Collections.Immutable;
using System.Globalization;
using GossipCluster.Client;

namespace GossipCluster.Commands;

/// <summary>One call of a command: the node, the arguments and the output.</summary>
/// <param name="node">The node that gets the requests. The caller disposes of it.</param>
/// <param name="output">Where the result goes.</param>
/// <param name="isJson">True for output as JSON: one object, or one on each line for streams.</param>
/// <param name="given">Values by argument name; empty for a switch. <see cref="CommandArgument.ErrorOf"/> has accepted them.</param>
public sealed class CommandRun(GossipClusterClient node, ICommandOutput output, bool isJson, ImmutableDictionary<string, ImmutableArray<string>> given)
{
    /// <summary>The node that gets the requests.</summary>
    public GossipClusterClient Node { get; } = node;

    /// <summary>Where the result goes. It escapes control characters, line breaks too.</summary>
    public ICommandOutput Output { get; } = new PrintableOutput(output);

    /// <summary>Whether the output is JSON.</summary>
    public bool IsJson { get; } = isJson;

    /// <summary>Whether the argument was given.</summary>
    public bool Has(CommandArgument argument) => given.ContainsKey(argument.Name);

    /// <summary>The value of an argument; null if it was not given.</summary>
    public string? TextOf(CommandArgument argument) => given.TryGetValue(argument.Name, out var texts) && !texts.IsEmpty ? texts[0] : null;

    /// <summary>All values of an argument.</summary>
    public ImmutableArray<string> TextsOf(CommandArgument argument) => given.GetValueOrDefault(argument.Name, []);

    /// <summary>The value as a number; null if it was not given.</summary>
    public long? NumberOf(CommandArgument argument) => TextOf(argument) is { } text ? long.Parse(text, CultureInfo.InvariantCulture) : null;

    /// <summary>The value as a duration; null if it was not given.</summary>
    public TimeSpan? DurationOf(CommandArgument argument) => TextOf(argument) is { } text && Durations.TryParse(text, out var duration) ? duration : null;
}

/// <summary>Where the output of a command goes: a terminal, a pipe, an HTTP answer or another shell.</summary>
public interface ICommandOutput
{
    /// <summary>True if a person at a terminal sees the progress, and can interrupt the command.</summary>
    bool IsWatched => false;

    /// <summary>Writes a line of the result.</summary>
    void Line(string text);

    /// <summary>Writes a table of the result.</summary>
    void Table(IReadOnlyList<string> headers, IReadOnlyList<IReadOnlyList<string>> rows);

    /// <summary>Reports the progress of a long command. It is not part of the result.</summary>
    void Progress(string text);

    /// <summary>Asks the person at the terminal, and returns the answer; null if there is no terminal.</summary>
    Task<string?> AskAsync(string question, CancellationToken cancel) => Task.FromResult<string?>(null);

    /// <summary>Clears the output so that the next lines replace it. Returns false if that is impossible, as in a log; the command then writes only what has changed.</summary>
    bool TryRedraw() => false;
}
