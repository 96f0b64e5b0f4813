using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Tills;

/// <summary>Starts this program once for headquarters and once for each till. In production, they are separate applications.</summary>
internal static class ThreeProcesses
{
    private static readonly string[] Names = ["headquarters", "till-1", "till-2"];

    /// <summary>Returns when all processes have ended. Ctrl-C reaches all of them.</summary>
    public static Task RunAsync(string[] args, int port)
    {
        Console.CancelKeyPress += (_, key) => key.Cancel = true;
        return Task.WhenAll(Names.Select(async (name, index) =>
        {
            using var process = Process.Start("dotnet", [typeof(ThreeProcesses).Assembly.Location, $"--only={name}", .. args]);
            using var ending = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => process.Kill());
            Console.WriteLine($"{name} http://127.0.0.1:{port + index} pid {process.Id}");
            await process.WaitForExitAsync();

            Console.WriteLine($"{name} has ended with exit code {process.ExitCode}.");
            if (process.ExitCode != 0) Environment.ExitCode = 1;
        }));
    }
}
