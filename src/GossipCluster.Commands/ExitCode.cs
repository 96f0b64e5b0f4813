namespace GossipCluster.Commands;

/// <summary>The exit codes of the command line. They are documented in docs/operate/cli.md and do not change.</summary>
public static class ExitCode
{
    /// <summary>The command succeeded.</summary>
    public const int Done = 0;

    /// <summary>The command failed. A message on standard error says why and what to do next.</summary>
    public const int Failed = 1;

    /// <summary>The command line is invalid. Nothing was started.</summary>
    public const int Usage = 2;

    /// <summary>The command finished but found problems: failed operations (bench), data that is not where it belongs (status).</summary>
    public const int WithFailures = 3;

    /// <summary>The work had not ended in time: moving data (leave, join, weight), delivering hints, or checking (audit, doctor).</summary>
    public const int NotYet = 4;

    /// <summary>The key, field or element does not exist.</summary>
    public const int NotFound = 5;

    /// <summary>The condition of a write or of --if-fits is not met, or the caller does not have the lease. Nothing was changed.</summary>
    public const int ConditionFailed = 6;

    /// <summary>The command was interrupted. The bench command prints what it measured until then.</summary>
    public const int Interrupted = 130;
}

/// <summary>Ends a command with an error message for the user instead of a stack trace.</summary>
public sealed class CommandException(string sentence, int exitCode = ExitCode.Failed) : Exception(Printable.Message(sentence))
{
    /// <summary>One of the codes in <see cref="Commands.ExitCode"/>.</summary>
    public int ExitCode { get; } = exitCode;

    /// <summary>The title of the node's last refusal, if the command has given up because of it.</summary>
    public string? RefusalTitle { get; init; }
}
