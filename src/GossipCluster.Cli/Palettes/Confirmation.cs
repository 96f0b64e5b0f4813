namespace GossipCluster.Cli.Palettes;

/// <summary>Asks the user before a command destroys data.</summary>
internal static class Confirmation
{
    /// <summary>Returns the answer; null if there is no terminal.</summary>
    public static async Task<string?> AskAsync(string question, CancellationToken cancel)
    {
        if (Console.IsInputRedirected || Console.IsErrorRedirected) return null;
        await Console.Error.WriteAsync(question);

        // A read cannot be cancelled, so it begins only with the first key. Otherwise it would take the next command of the shell.
        while (!Console.KeyAvailable) await Task.Delay(TimeSpan.FromMilliseconds(20), cancel);
        return await Task.Run(Console.ReadLine, CancellationToken.None).WaitAsync(cancel) ?? string.Empty;
    }

    /// <exception cref="CommandException">The answer is not yes. The message begins with <paramref name="otherwise"/>.</exception>
    public static void RequireYes(string? answer, string otherwise)
    {
        if (answer is null) throw new CommandException($"{otherwise} There is no terminal to ask on, so add --yes.", ExitCode.Usage);
        if (!answer.Trim().Equals("yes", StringComparison.OrdinalIgnoreCase)) throw new CommandException(otherwise);
    }
}
