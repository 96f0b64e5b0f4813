using System.Globalization;

namespace GossipCluster.Packaging.Tests.Docs;

/// <summary>What a recipe does when it is pasted into an interactive shell, which goes on after an error.</summary>
/// <remarks>No real program runs: the shell finds none, and records each call instead.</remarks>
/// <param name="Calls">The programs with their arguments, in order.</param>
/// <param name="ChangedFiles">Those of the files that existed before, and have another content now.</param>
/// <param name="EmptiedFiles">Those of them that have no text now.</param>
internal sealed record PastedRecipe(string[] Calls, string[] ChangedFiles, string[] EmptiedFiles)
{
    private const string Before = "precious";

    private const string Prelude = """
        PATH=/nonexistent
        command_not_found_handle() {
          echo "${*//$'\n'/ }" >> calls
          mapfile -t all < calls
          (( ${#all[@]} <= FIRST_FAILING || ${#all[@]} > LAST_FAILING + 1 )) && echo output
        }
        """;

    /// <summary>Runs a recipe in a folder with these files. The calls from one index to another fail, and print nothing.</summary>
    public static async Task<PastedRecipe> RunAsync(string recipe, string[] files, int firstFailing, int lastFailing)
    {
        var folder = Directory.CreateTempSubdirectory("gossip-recipe-");
        string PathOf(string name) => Path.Combine(folder.FullName, name);
        try
        {
            foreach (var file in files)
            {
                Directory.CreateDirectory(Path.GetDirectoryName(PathOf(file))!);
                await File.WriteAllTextAsync(PathOf(file), Before);
            }

            await File.WriteAllTextAsync(PathOf("calls"), string.Empty);
            await File.WriteAllTextAsync(PathOf("pasted"), $"{Prelude}\n{recipe}\n");
            var environment = new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["PATH"] = Environment.GetEnvironmentVariable("PATH")!,
                ["HOME"] = folder.FullName,
                ["FIRST_FAILING"] = firstFailing.ToString(CultureInfo.InvariantCulture),
                ["LAST_FAILING"] = lastFailing.ToString(CultureInfo.InvariantCulture),
            };

            // In its own session, the shell cannot take the terminal of the tests.
            await Command.RunAsync(["setsid", "--wait", "bash", "-c", "bash --norc --noediting -i < pasted"], folder.FullName, environment);
            var changed = files.Where(file => File.ReadAllText(PathOf(file)) != Before);
            var emptied = files.Where(file => string.IsNullOrWhiteSpace(File.ReadAllText(PathOf(file))));
            return new PastedRecipe(await File.ReadAllLinesAsync(PathOf("calls")), [.. changed], [.. emptied]);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
