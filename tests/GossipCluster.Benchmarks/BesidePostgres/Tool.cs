using System.Diagnostics;
using System.Globalization;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Benchmarks.BesidePostgres;

/// <summary>Runs another program, and reads its figures.</summary>
internal static class Tool
{
    /// <summary>Returns the output. Throws if the program fails.</summary>
    public static async Task<string> RunAsync(string[] command, params IEnumerable<string> input)
    {
        using var process = Platform.Start(new ProcessStartInfo(command[0], command[1..])
        {
            WorkingDirectory = Path.GetTempPath(),
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        });
        var output = process.StandardOutput.ReadToEndAsync();
        foreach (var line in input) await process.StandardInput.WriteLineAsync(line);
        process.StandardInput.Close();

        await process.WaitForExitAsync();
        if (process.ExitCode != 0) throw new InvalidOperationException($"{string.Join(' ', command)} failed:\n{await output}");
        return await output;
    }

    /// <summary>The number in the line that begins with a label.</summary>
    public static double NumberAfter(string label, string output)
    {
        var line = output.Split('\n').FirstOrDefault(one => one.StartsWith(label, StringComparison.Ordinal))
            ?? throw new InvalidOperationException($"No line begins with '{label}':\n{output}");
        return double.Parse(line[label.Length..].Trim().Split(' ')[0], CultureInfo.InvariantCulture);
    }
}
