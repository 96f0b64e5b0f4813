using System.IO.Pipes;
using System.Text;

namespace GossipCluster.Cli.Dev;

/// <summary>
/// Connects <c>gossip dev start</c> to the <c>gossip dev</c> with the same data directory. Opening the named pipe is the request. The answer is one character with the exit
/// code, followed by a text.
/// </summary>
internal sealed class StartRequests : IDisposable
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);
    private readonly NamedPipeServerStream _pipe;

    public StartRequests(string folder)
    {
        // The name is short because on Unix it becomes the path of a socket, whose length is limited.
        var name = "gossip-dev-" + Path.GetRandomFileName();
        _pipe = new NamedPipeServerStream(name, PipeDirection.Out, 1, PipeTransmissionMode.Byte, PipeOptions.Asynchronous | PipeOptions.CurrentUserOnly);

        // The name is stored in the directory and not derived from its path, because one directory can have several paths.
        File.WriteAllText(NameFileOf(folder), name);
    }

    /// <summary>The command line that sends a request from another terminal.</summary>
    public static string CommandLineFor(string folder)
    {
        string[] words = [.. Program(), "dev", "start", .. folder == DevSettings.DataFolderDefault ? (string[])[] : ["--data", folder]];
        return string.Join(' ', words.Select(word => word.Contains(' ', StringComparison.Ordinal) ? $"\"{word}\"" : word));
    }

    /// <summary>Sends a request and waits for its answer.</summary>
    /// <exception cref="CommandException">No <c>gossip dev</c> uses this directory, it stopped meanwhile, or a node did not start.</exception>
    public static async Task<string> SendAsync(string folder, CancellationToken cancel)
    {
        try
        {
            var name = await File.ReadAllTextAsync(NameFileOf(folder), cancel);
            await using var pipe = new NamedPipeClientStream(".", name, PipeDirection.In, PipeOptions.Asynchronous | PipeOptions.CurrentUserOnly);
            await pipe.ConnectAsync(ConnectTimeout, cancel);
            using var answer = new StreamReader(pipe);
            if (await answer.ReadToEndAsync(cancel) is not [var exitCode, .. var text]) throw new CommandException("'gossip dev' stopped before the nodes were started.");
            return exitCode == ExitCode.Done ? text : throw new CommandException(text, exitCode);
        }
        catch (Exception nobody) when (nobody is TimeoutException or FileNotFoundException or DirectoryNotFoundException)
        {
            throw new CommandException($"No 'gossip dev' is running with the data directory {folder}. Set its directory with --data, or start a cluster with: gossip dev");
        }
    }

    /// <summary>Waits for the next request.</summary>
    public Task NextAsync(CancellationToken cancel) => _pipe.WaitForConnectionAsync(cancel);

    /// <summary>Answers the current request.</summary>
    public async Task AnswerAsync(int exitCode, string text)
    {
        try
        {
            await _pipe.WriteAsync(Encoding.UTF8.GetBytes((char)exitCode + text));

            // Windows discards what has not been read when the pipe is disconnected.
            if (OperatingSystem.IsWindows()) _pipe.WaitForPipeDrain();
        }
        catch (IOException)
        {
            // The requesting process has ended.
        }

        _pipe.Disconnect();
    }

    public void Dispose() => _pipe.Dispose();

    private static string NameFileOf(string folder) => Path.Combine(folder, "pipe");

    /// <summary>How a shell can start this program: by its name if it is on the PATH, otherwise by its full path, for example after <c>dotnet run</c>.</summary>
    private static string[] Program()
    {
        var program = Environment.ProcessPath!;
        if (Path.GetFileNameWithoutExtension(program) == "dotnet") return [program, Path.Combine(AppContext.BaseDirectory, "gossip.dll")];
        var folders = Environment.GetEnvironmentVariable("PATH")?.Split(Path.PathSeparator) ?? [];
        return [folders.Any(folder => Path.Combine(folder, Path.GetFileName(program)) == program) ? "gossip" : program];
    }
}
