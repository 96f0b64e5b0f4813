using System.Text;

namespace GossipCluster.Commands;

/// <summary>Makes the standard streams of a program independent of the machine.</summary>
/// <remarks>By default, .NET uses the code page of the console or of the locale, and writes '?' for each character that it lacks.</remarks>
public static class StandardStreams
{
    private const int BufferChars = 4096;

    private static readonly Encoding Utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);

    /// <summary>From now on, files and pipes get UTF-8, and their lines end with LF. Call this before anything uses the console.</summary>
    public static void UseUnicode()
    {
        if (!OperatingSystem.IsWindows())
        {
            Console.InputEncoding = Utf8;
            Console.OutputEncoding = Utf8;
            return;
        }

        // With UTF-16, .NET uses the console's functions for Unicode. Any other encoding would change the code page of the user's shell.
        if (!Console.IsInputRedirected) Console.InputEncoding = Encoding.Unicode;
        Console.OutputEncoding = Encoding.Unicode;
        if (Console.IsOutputRedirected) Console.SetOut(WriterOf(Console.OpenStandardOutput()));
        if (Console.IsErrorRedirected) Console.SetError(WriterOf(Console.OpenStandardError()));
    }

    private static StreamWriter WriterOf(Stream stream) => new(stream, Utf8, BufferChars) { AutoFlush = true, NewLine = "\n" };
}
