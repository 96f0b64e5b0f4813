using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Xunit;

// This is the one file in the tests that may use what tests/BannedSymbols.txt lists.
#pragma warning disable RS0030

namespace GossipCluster.MultiNode.TestKit;

/// <summary>What tests need from the operating system. Each member works on this system, or skips the test with a reason.</summary>
public static class Platform
{
    /// <summary>Whether the tests run as root on Linux.</summary>
    public static bool IsLinuxRoot => OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess;

    /// <summary>The path of an empty file that discards what is written to it.</summary>
    public static string NullDevice => IsUnix ? "/dev/null" : "NUL";

    [UnsupportedOSPlatformGuard("windows")]
    private static bool IsUnix => !OperatingSystem.IsWindows();

    /// <summary>Skips the test on other systems.</summary>
    /// <param name="need">What the test needs, such as "a second loopback address".</param>
    public static void RequireLinux(string need) => Assert.SkipUnless(OperatingSystem.IsLinux(), $"This test needs Linux for {need}.");

    /// <summary>Skips the test on other systems and for other users.</summary>
    public static void RequireLinuxRoot(string need) => Assert.SkipUnless(IsLinuxRoot, $"This test needs root on Linux for {need}.");

    /// <summary>Skips the test on Windows.</summary>
    public static void RequireUnix(string need) => Assert.SkipUnless(IsUnix, $"This test needs Linux or macOS for {need}.");

    /// <summary>The path of an installed program. Skips the test if the PATH has none.</summary>
    public static string Require(string program)
    {
        LongTests.RequireUnlessQuick();
        var file = IsUnix ? program : $"{program}.exe";
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? string.Empty).Split(Path.PathSeparator);
        var path = folders.Select(folder => Path.Combine(folder, file)).FirstOrDefault(File.Exists);
        Assert.SkipWhen(path is null, $"This test needs the program {program}, which is not installed.");
        return path;
    }

    /// <summary>The path of libfaketime.</summary>
    public static string RequireFakeTime()
    {
        string[] folders = ["/usr/lib/x86_64-linux-gnu", "/usr/lib/aarch64-linux-gnu", "/usr/lib64", "/usr/lib"];
        var path = folders.Select(folder => $"{folder}/faketime/libfaketimeMT.so.1").FirstOrDefault(File.Exists);
        Assert.SkipWhen(path is null, "This test needs libfaketime on Linux (apt-get install faketime), which is not installed.");
        return path;
    }

    /// <summary>The path of the system's SQLite library.</summary>
    public static string RequireSystemSqlite()
    {
        string[] folders = ["/usr/lib/x86_64-linux-gnu", "/usr/lib/aarch64-linux-gnu", "/usr/lib64", "/usr/lib"];
        var path = folders.Select(folder => $"{folder}/libsqlite3.so.0").FirstOrDefault(File.Exists);
        Assert.SkipWhen(path is null, "This test needs libsqlite3.so.0 on Linux (apt-get install libsqlite3-0), which is not installed.");
        return path;
    }

    /// <summary>The folder of Debian's newest PostgreSQL.</summary>
    public static string RequirePostgres()
    {
        const string versions = "/usr/lib/postgresql";
        var newest = Directory.Exists(versions) ? Directory.GetDirectories(versions).Max(StringComparer.Ordinal) : null;
        Assert.SkipUnless(File.Exists($"{newest}/bin/initdb"), "This test needs Debian's package postgresql, which is not installed.");
        return newest!;
    }

    /// <summary>The path of Debian's Python, if it has this module.</summary>
    public static string RequirePythonWith(string module)
    {
        var isInstalled = Directory.Exists($"/usr/lib/python3/dist-packages/{module}");
        Assert.SkipUnless(isInstalled, $"This test needs Debian's package python3-{module}, which is not installed.");
        return "/usr/bin/python3";
    }

    /// <summary>Starts a program.</summary>
    public static Process Start(string program, params IEnumerable<string> arguments) => Start(new ProcessStartInfo(program, arguments));

    /// <summary>Starts a program. A missing tool skips the test. A missing <c>dotnet</c> or a wrong full path fails it.</summary>
    public static Process Start(ProcessStartInfo start)
    {
        LongTests.RequireUnlessQuick();
        if (start.FileName != "dotnet" && !Path.IsPathRooted(start.FileName)) start.FileName = Require(start.FileName);
        return Process.Start(start) ?? throw new InvalidOperationException($"{start.FileName} could not be started.");
    }

    /// <summary>The command that runs a script in a POSIX shell. Arguments that follow it become $0, $1 and so on.</summary>
    public static string[] Shell(string script)
    {
        RequireUnix("a POSIX shell");
        return ["sh", "-c", script];
    }

    /// <summary>Ends a process at once, like <c>kill -9</c>. Works on every system.</summary>
    public static void Kill(int processId)
    {
        using var process = Process.GetProcessById(processId);
        process.Kill();
    }

    /// <summary>Lets the processes that start from now on receive SIGINT. They would inherit that a background job ignores it.</summary>
    public static void AllowInterrupts()
    {
        RequireUnix("signals");
        _ = SetAction(signal: 2, action: 0);
    }

    /// <summary>Sends SIGINT, like Ctrl-C.</summary>
    public static void Interrupt(int processId) => Send(processId, 2);

    /// <summary>Sends SIGTERM.</summary>
    public static void Terminate(int processId) => Send(processId, 15);

    /// <summary>Sends SIGSTOP.</summary>
    public static void Pause(int processId) => Send(processId, OperatingSystem.IsLinux() ? 19 : 17);

    /// <summary>Sends SIGCONT.</summary>
    public static void Resume(int processId) => Send(processId, OperatingSystem.IsLinux() ? 18 : 19);

    /// <summary>Ends a process with its children: with SIGTERM, or by force on Windows. For cleaning up, so it never skips.</summary>
    public static void End(Process process)
    {
        if (process.HasExited) return;
        if (IsUnix) Terminate(process.Id);
        else process.Kill(entireProcessTree: true);
    }

    /// <summary>Whether SIGSTOP has taken effect. Null on systems other than Linux, which have no file for the state.</summary>
    public static bool? IsPaused(int processId)
    {
        if (!OperatingSystem.IsLinux()) return null;

        // The state follows the process name, which is in parentheses.
        var status = File.ReadAllText($"/proc/{processId}/stat");
        return status[status.LastIndexOf(')') + 2] == 'T';
    }

    /// <summary>Lowers the number of files that a running process may have open.</summary>
    public static void LimitOpenFiles(int processId, int count)
    {
        const int openFiles = 7;
        RequireLinux("the limits of another process");
        Assert.Equal(0, SetLimit(processId, openFiles, [(nuint)count, (nuint)count], IntPtr.Zero));
    }

    /// <summary>Gives each thread of a running process a third of the CPU share of a normal thread.</summary>
    public static void LowerPriority(int processId)
    {
        RequireLinux("the threads of another process");
        var threads = new DirectoryInfo($"/proc/{processId}/task").EnumerateDirectories().Select(thread => thread.Name);
        string[] arguments = ["-n", "5", "-p", .. threads];
        using var renice = Start(new ProcessStartInfo("renice", arguments) { RedirectStandardOutput = true, UseShellExecute = false });
        renice.StandardOutput.ReadToEnd();
        renice.WaitForExit();
    }

    /// <summary>The command line of a process. Empty if this machine has no such process.</summary>
    public static string CommandLineOf(int processId)
    {
        RequireLinux("the command line of another process");
        var file = $"/proc/{processId}/cmdline";
        return File.Exists(file) ? File.ReadAllText(file) : string.Empty;
    }

    /// <summary>The CPU time of a process and its children, including those that have ended.</summary>
    public static TimeSpan CpuTimeWithChildren(int processId)
    {
        RequireLinux("the children of another process");
        var id = processId.ToString(CultureInfo.InvariantCulture);
        var hundredths = 0L;
        foreach (var process in new DirectoryInfo("/proc").EnumerateDirectories().Where(folder => char.IsAsciiDigit(folder.Name[0])))
        {
            try
            {
                // After the name come the state and the parent, and later the user and system times of itself and of ended children.
                var status = File.ReadAllText($"{process.FullName}/stat");
                var fields = status[(status.LastIndexOf(')') + 2)..].Split(' ');
                if (process.Name != id && fields[1] != id) continue;

                hundredths += fields[11..15].Sum(time => long.Parse(time, CultureInfo.InvariantCulture));
            }
            catch (IOException)
            {
                // The process has just ended.
            }
        }

        return TimeSpan.FromMilliseconds(10 * hundredths);
    }

    /// <summary>How long all processors have worked, without processes of low priority. Null on systems other than Linux.</summary>
    public static TimeSpan? BusyTimeOfMachine()
    {
        if (!OperatingSystem.IsLinux()) return null;

        // After "cpu" come the times of users, of low priority, and of the system.
        var fields = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var hundredths = long.Parse(fields[1], CultureInfo.InvariantCulture) + long.Parse(fields[3], CultureInfo.InvariantCulture);
        return TimeSpan.FromMilliseconds(10 * hundredths);
    }

    /// <summary>The number of sockets that a process has open.</summary>
    public static int SocketsOf(int processId)
    {
        RequireLinux("the sockets of another process");
        var files = new DirectoryInfo($"/proc/{processId}/fd").EnumerateFileSystemInfos();
        return files.Count(file => file.LinkTarget?.StartsWith("socket:", StringComparison.Ordinal) == true);
    }

    /// <summary>The bytes that the loopback interface has carried, with the headers of TCP and IP.</summary>
    public static long LoopbackBytes()
    {
        RequireLinux("the traffic of an interface");
        var line = File.ReadLines("/proc/net/dev").Select(one => one.Trim()).First(one => one.StartsWith("lo:", StringComparison.Ordinal));
        return long.Parse(line[3..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[0], CultureInfo.InvariantCulture);
    }

    /// <summary>The path of a file in the mount namespace of another process.</summary>
    public static string PathInside(int processId, string path)
    {
        RequireLinux("mount namespaces");
        return $"/proc/{processId}/root{path}";
    }

    /// <summary>The permissions of a file or folder in octal, such as "700".</summary>
    public static string ModeOf(string path)
    {
        RequireUnix("file modes");
        return IsUnix ? Convert.ToString((int)File.GetUnixFileMode(path), 8) : throw new UnreachableException();
    }

    /// <summary>Sets the permissions of a file or folder, like <c>chmod</c>.</summary>
    public static void SetMode(string path, string octal)
    {
        RequireUnix("file modes");
        if (IsUnix) File.SetUnixFileMode(path, (UnixFileMode)Convert.ToInt32(octal, 8));
    }

    /// <summary>Creates a symbolic link to a folder. Windows allows this only with special rights.</summary>
    public static void LinkFolder(string link, string target)
    {
        RequireUnix("symbolic links");
        Directory.CreateSymbolicLink(link, target);
    }

    // The result is ignored: "no such process" means that the process has already ended.
    private static void Send(int processId, int signal)
    {
        RequireUnix("signals");
        _ = SendSignal(processId, signal);
    }

    [DllImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SendSignal(int processId, int signal);

    [DllImport("libc", EntryPoint = "signal")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint SetAction(int signal, nint action);

    [DllImport("libc", EntryPoint = "prlimit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetLimit(int processId, int resource, nuint[] softAndHard, IntPtr before);
}
