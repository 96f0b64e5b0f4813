using System.Collections.Immutable;
using System.Globalization;

namespace GossipCluster.Node;

/// <summary>Records the times of the last starts on a disk, so that restart loops can be detected.</summary>
/// <remarks>The file has one line for each start, in milliseconds since 1970, even if the start failed because a port was in use. Nothing depends on the file: errors while reading or writing it are ignored.</remarks>
internal static class StartHistory
{
    /// <summary>How many starts are kept.</summary>
    public const int CountMax = 10;

    private const string FileName = "starts";

    /// <summary>Adds a start.</summary>
    public static void Add(string directory, DateTimeOffset start)
    {
        var (file, next) = (Path.Combine(directory, FileName), Path.Combine(directory, FileName + ".next"));
        try
        {
            Preflight.CreateDataDirectory(directory);

            // Written to a second file first, so that a full disk does not destroy the history.
            File.WriteAllLines(next, Read(directory).TakeLast(CountMax - 1).Append(start).Select(one => one.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture)));
            File.Move(next, file, overwrite: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            // Preflight and the storage report problems with the disk.
        }
    }

    /// <summary>The last starts, the oldest first.</summary>
    public static ImmutableArray<DateTimeOffset> Read(string directory)
    {
        var file = Path.Combine(directory, FileName);
        try
        {
            return [.. File.ReadLines(file).Select(line => long.TryParse(line, NumberStyles.None, CultureInfo.InvariantCulture, out var time) && time < DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() ? time : -1).Where(time => time >= 0).Select(DateTimeOffset.FromUnixTimeMilliseconds)];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
