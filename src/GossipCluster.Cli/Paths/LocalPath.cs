using System.Text.RegularExpressions;

namespace GossipCluster.Cli.Paths;

/// <summary>Checks the paths that people give to commands. The file system would take an address for a relative path.</summary>
internal static partial class LocalPath
{
    /// <summary>Returns the path to use. A leading <c>~</c> is the home folder, also where no shell has replaced it.</summary>
    /// <param name="argument">The name of the argument.</param>
    /// <param name="path">Its value.</param>
    /// <param name="advice">What to do instead of giving an address.</param>
    /// <exception cref="CommandException">The value is an address, or means a standard stream.</exception>
    public static string Of(string argument, string path, string advice)
    {
        if (path == "-") throw new CommandException($"{argument} must be a path, and cannot be '-'.", ExitCode.Usage);
        if (Address().Match(path) is { Success: true } address)
        {
            // The rest of the address is not shown, because it may have a password.
            var isLocal = Path.Exists(address.Value);
            var escape = isLocal ? $" For the local folder '{address.Value}', begin the path with ./" : string.Empty;
            var sentence = $"{argument} must be a path on this machine, but '{address.Value}' begins an address. {advice}{escape}";
            throw new CommandException(sentence, ExitCode.Usage);
        }

        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);
        var isInHome = path is "~" or ['~', '/' or '\\', ..] && home.Length > 0 && !Path.Exists(path);
        return isInHome ? home + path[1..] : path;
    }

    /// <summary>The path as one word of a shell of this system.</summary>
    public static string Quote(string path)
    {
        if (path.StartsWith('-')) path = $"./{path}";
        if (PlainWord().IsMatch(path)) return path;

        // cmd.exe knows only double quotes, and no path on Windows contains one.
        return OperatingSystem.IsWindows() ? $"\"{path}\"" : $"'{path.Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }

    /// <summary>
    /// Matches <c>s3://bucket</c>, <c>host:/folder</c> and <c>user@host:folder</c>, and <c>s3:bucket</c> as backup tools write it.
    /// A drive has one letter, and a time in a name has no slash after its colon.
    /// </summary>
    [GeneratedRegex(
        @"^(?:[a-z0-9][a-z0-9+._-]+:(?=[/\\~])|[\w.-]+@[\w.-]+:|(?:s3|gs|gcs|b2|az|azure|sftp|rclone|swift):)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Address();

    [GeneratedRegex(@"^[\w./:@%+=,-]+\z", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex PlainWord();
}
