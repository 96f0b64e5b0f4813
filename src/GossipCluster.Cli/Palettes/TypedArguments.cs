using System.Text.Unicode;

namespace GossipCluster.Cli.Palettes;

/// <summary>On Linux, arguments are bytes. .NET reads them as UTF-8 in every locale, and silently replaces what is not.</summary>
internal static class TypedArguments
{
    private const string BytesFile = "/proc/self/cmdline";

    /// <summary>Refuses arguments that have lost characters, so that no command changes a wrong key or stores a wrong value.</summary>
    /// <exception cref="CommandException">An argument of this process is not UTF-8.</exception>
    public static void RequireIntact(IEnumerable<string> words)
    {
        var hasReplacement = words.Any(word => word.Contains('\uFFFD', StringComparison.Ordinal));
        if (!hasReplacement || !OperatingSystem.IsLinux()) return;

        // A key may really contain the replacement character.
        if (Utf8.IsValid(File.ReadAllBytes(BytesFile))) return;
        throw new CommandException("An argument is not a text in UTF-8. Use UTF-8 in your terminal or script.", ExitCode.Usage);
    }
}
