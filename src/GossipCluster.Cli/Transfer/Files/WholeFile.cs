using System.Text.RegularExpressions;

namespace GossipCluster.Cli.Transfer.Files;

/// <summary>A file that gets its name only when it is complete. Until then, an older file with that name stays as it is.</summary>
internal sealed partial class WholeFile : IDisposable
{
    private readonly string _path;
    private readonly string _incomplete;
    private readonly FileStream _file;

    /// <exception cref="CommandException">The path cannot be a file.</exception>
    public WholeFile(string path)
    {
        _path = Path.GetFullPath(path);
        var folder = Path.GetDirectoryName(_path);
        if (Directory.Exists(_path)) throw new CommandException($"{path} is a folder.");

        // The devices of Windows, such as NUL and CON, have no folder.
        var isDevice = folder is null or "/dev" or "/dev/fd";
        if (isDevice) throw new CommandException($"{path} is no file. For standard output, leave out --file.");
        if (!Directory.Exists(folder)) throw new CommandException($"There is no folder {folder}.");
        DeleteLeftovers(folder);
        _incomplete = $"{_path}.{Guid.NewGuid().ToString("n")[..8]}.incomplete";
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            Share = FileShare.Delete,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        _file = new FileStream(_incomplete, options);
        Text = new StreamWriter(_file, bufferSize: 64 << 10, leaveOpen: true) { NewLine = "\n" };
    }

    /// <summary>Writes UTF-8.</summary>
    public TextWriter Text { get; }

    /// <summary>True for the name that a file has until it is complete.</summary>
    public static bool IsIncomplete(string path) => IncompleteSuffix().IsMatch(path);

    /// <param name="mayReplace">False to fail if a file has the name by now.</param>
    public void Complete(bool mayReplace = true)
    {
        Text.Dispose();
        _file.Flush(flushToDisk: true);
        _file.Dispose();
        File.Move(_incomplete, _path, overwrite: mayReplace);
    }

    /// <summary>Deletes the file unless it is complete. It writes nothing more, because the disk may be full.</summary>
    public void Dispose()
    {
        _file.Dispose();
        File.Delete(_incomplete);
    }

    [GeneratedRegex(@"\.[0-9a-f]{8}\.incomplete$", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex IncompleteSuffix();

    /// <summary>Deletes what killed exports to this path have left.</summary>
    private void DeleteLeftovers(string folder)
    {
        var withHidden = new EnumerationOptions { AttributesToSkip = FileAttributes.None };
        foreach (var left in Directory.EnumerateFiles(folder, "*.incomplete", withHidden))
        {
            if (!IsIncomplete(left) || IncompleteSuffix().Replace(left, string.Empty) != _path) continue;
            try
            {
                new FileStream(left, FileMode.Open, FileAccess.Write, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose).Dispose();
            }
            catch (Exception kept) when (kept is IOException or UnauthorizedAccessException)
            {
                // That export still runs, or belongs to another user.
            }
        }
    }
}
